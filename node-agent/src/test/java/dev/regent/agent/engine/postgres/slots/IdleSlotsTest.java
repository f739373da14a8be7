package dev.regent.agent.engine.postgres.slots;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.slots.IdleSlots.Slot;
import dev.regent.protocol.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class IdleSlotsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Warnings warnings = new Warnings();
  private final IdleSlots idle = new IdleSlots(new Waits(nanos::get), warnings);

  @Test
  void nobodyIsAdvisedToDropTheSlotOfADataNode() {
    List<Slot> slots = List.of(new Slot("regent_b", new Lsn(1), false));
    idle.update(slots);
    nanos.set(Duration.ofMinutes(2).toNanos());
    idle.update(slots);
    assertThat(warnings.now().getFirst().message())
        .contains("regent_b (WAL)", "Bring the node back")
        .doesNotContain("drop");
  }

  @Test
  void onlyASlotThatStandsStillIsNamedAndOnlyUntilItsConsumerReturns() {
    Slot dead = new Slot("dead", new Lsn(1), true);
    idle.update(List.of(dead, new Slot("polled", new Lsn(1), true)));
    assertThat(warnings.now()).isEmpty();

    nanos.set(Duration.ofMinutes(2).toNanos());
    idle.update(List.of(dead, new Slot("polled", new Lsn(2), true)));
    assertThat(warnings.now().getFirst().message())
        .contains("dead (WAL and VACUUM)")
        .doesNotContain("polled");

    idle.update(List.of());
    assertThat(warnings.now()).isEmpty();
    idle.update(List.of(dead));
    assertThat(warnings.now()).isEmpty();
  }
}
