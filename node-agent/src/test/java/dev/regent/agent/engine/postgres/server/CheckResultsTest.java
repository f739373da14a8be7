package dev.regent.agent.engine.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A check that stays inconclusive becomes a warning (Q12). */
class CheckResultsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Warnings warnings = new Warnings();
  private final CheckResults results = new CheckResults(warnings, new Waits(nanos::get));

  @BeforeEach
  void serverAnswers() {
    results.review(Optional.of(PostgresStatus.PRIMARY));
  }

  @Test
  void onlyFailuresThatRepeatAndLastAreReported() {
    failAt(0, 1, 2);
    assertThat(warningsAt(30)).isEmpty();
    results.run("the slots", () -> {});
    failAt(30, 60);
    assertThat(warningsAt(60)).isEmpty();
    failAt(61);
    assertThat(warningsAt(61))
        .containsExactly(
            "Regent cannot check the slots (no answer). A problem there would go unnoticed.");
    assertThat(warningsAt(400)).as("the check is no longer run").isEmpty();
  }

  @Test
  void failuresWhileTheServerWasDownDoNotCount() {
    failAt(0, 10, 20);
    results.review(Optional.empty());
    assertThat(warnings.now()).isEmpty();
    assertThat(warningsAt(21)).isEmpty();
    failAt(31);
    assertThat(warningsAt(31)).hasSize(1);
  }

  @Test
  void aCheckThatDoesNotEndIsReported() {
    List<String> meanwhile = new ArrayList<>();
    results.run("the slots", () -> meanwhile.addAll(warningsAt(60)));
    assertThat(meanwhile).singleElement().asString().contains("the slots (the check has not ended");
    assertThat(warningsAt(61)).isEmpty();
  }

  @Test
  @Tag("process")
  void aRareCheckThatFailsIsRepeatedUntilItSucceeds() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      AtomicBoolean works = new AtomicBoolean();
      a.engine.checks().add("the sum", 1000, sql -> sql.run("SELECT 1 / ?", works.get() ? 1 : 0));
      a.await(_ -> a.warning(WarningCode.CHECK_FAILING).contains("the sum (ERROR: division by"));
      works.set(true);
      a.await(_ -> a.warning(WarningCode.CHECK_FAILING).isEmpty());
    }
  }

  private void failAt(int... seconds) {
    for (int second : seconds) {
      nanos.set(Duration.ofSeconds(second).toNanos());
      results.run(
          "the slots",
          () -> {
            throw new IOException("no answer");
          });
    }
  }

  private List<String> warningsAt(int second) {
    nanos.set(Duration.ofSeconds(second).toNanos());
    results.review(Optional.of(PostgresStatus.PRIMARY));
    return warnings.now().stream().map(Warning::message).toList();
  }
}
