package dev.regent.agent.engine.witness.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** N10: when a store that makes no progress is replaced, and where the new one begins. */
class StallTest {
  private static final MonotonicTime BEGIN = MonotonicTime.ZERO;
  private static final MonotonicTime DUE = BEGIN.plus(Stall.PATIENCE);
  private static final WitnessOrder COUNTED = order(Optional.of(mark(100)));
  private static final WitnessOrder UNCOUNTED = order(Optional.empty());

  @Test
  void aNewStoreBeginsAsEarlyAsItCanWithoutTheRemovedWal() {
    Stall stall = new Stall(mark(500), Stall.Cause.WAL_REMOVED, BEGIN);

    assertThat(stall.newStart(COUNTED, starts(600, 900), BEGIN)).contains(new Lsn(600));
    assertThat(stall.newStart(COUNTED, starts(500, 900), BEGIN)).contains(new Lsn(900));
    assertThat(stall.newStart(COUNTED, starts(400, 500), DUE)).isEmpty();
  }

  @Test
  void unreadableWalIsSkippedOnlyAfterAMinuteWithoutProgress() {
    Stall first = new Stall(mark(500), Stall.Cause.WAL_UNREADABLE, BEGIN);
    Stall same = new Stall(mark(500), Stall.Cause.WAL_UNREADABLE, DUE).after(Optional.of(first));
    Stall later = new Stall(mark(501), Stall.Cause.WAL_UNREADABLE, DUE).after(Optional.of(first));

    assertThat(first.newStart(COUNTED, starts(400, 900), BEGIN.plus(Duration.ofSeconds(59))))
        .isEmpty();
    assertThat(same.newStart(COUNTED, starts(400, 900), DUE)).contains(new Lsn(900));
    assertThat(later.newStart(COUNTED, starts(400, 900), DUE)).isEmpty();
  }

  @Test
  void aCountedStoreIsNeverGivenUpForAFaultOnTheWayToTheWitness() {
    Stall stall = new Stall(mark(500), Stall.Cause.NOT_STORED, BEGIN);

    assertThat(stall.newStart(COUNTED, starts(400, 900), DUE)).isEmpty();
    assertThat(stall.newStart(UNCOUNTED, starts(400, 900), DUE)).contains(new Lsn(400));
  }

  private static Stall.Starts starts(long slot, long current) {
    return new Stall.Starts(new Lsn(slot), new Lsn(current));
  }

  private static StoreMark mark(long lsn) {
    return new StoreMark(new StoreId(7), new WalPosition(new TimelineId(2), new Lsn(lsn)));
  }

  private static WitnessOrder order(Optional<StoreMark> counted) {
    var plan =
        new WitnessPlan(new NodeId("w"), WitnessPlan.DEFAULT_PORT, WitnessPlan.LARGEST_BYTES);
    return new WitnessOrder(
        plan, "w", counted, Optional.empty(), List.of(), List.of(), Optional.empty());
  }
}
