package dev.regent.controller.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditLogTest {
  private final List<String> lines = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final AuditLog log =
      new AuditLog("anonymous", new AuditLog.Limit(3, 2), lines::add, timers::add);

  @Test
  void aFloodIsCountedAndLeavesRoomForOtherSources() {
    for (String source : List.of("a", "a", "a", "a", "b", "c")) {
      log.offer(source, AuditLog.event(source));
    }
    assertThat(timers).hasSize(1);
    timers.removeFirst().run();
    log.offer("a", AuditLog.event("again"));
    timers.removeFirst().run();

    assertThat(lines)
        .containsExactly(
            "{\"event\":\"a\"}",
            "{\"event\":\"a\"}",
            "{\"event\":\"b\"}",
            "{\"event\":\"omitted\",\"callers\":\"anonymous\",\"count\":3}",
            "{\"event\":\"again\"}");
  }

  @Test
  void aValueCannotForgeAFieldOrALineAndHasALimitedLength() {
    log.write(AuditLog.event("\",\"by\":\"ada\n" + (char) 0x9b + "x".repeat(10_000)));

    assertThat(lines.getFirst()).matches("\\{\"event\":\"[!#-~]{200,300}\"}");
  }
}
