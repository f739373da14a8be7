package dev.regent.controller.http.backup;

import dev.regent.protocol.restore.RestoreTests;
import java.time.Duration;
import java.util.Optional;

/**
 * The part of the status that describes restore tests.
 *
 * @param everyMs zero if tests run only on demand
 * @param runningOn the standby that is running a test
 * @param restoreMs how long the restore took in the last test that passed
 */
public record RestoreTestView(
    long everyMs, Optional<String> runningOn, Optional<Ended> last, Optional<Long> restoreMs) {

  /** The test that ended last. The detail says what was checked, or why it failed. */
  public record Ended(
      String operation, String node, String at, boolean passed, long durationMs, String detail) {}

  static RestoreTestView of(RestoreTests tests) {
    return new RestoreTestView(
        tests.every().toMillis(),
        tests.order().map(order -> order.node().name()),
        tests.last().map(RestoreTestView::ended),
        tests.restoreTime().map(Duration::toMillis));
  }

  private static Ended ended(RestoreTests.Result result) {
    return new Ended(
        result.order().id().toString(),
        result.order().node().name(),
        result.at().toString(),
        result.passed(),
        result.took().toMillis(),
        result.detail());
  }

  /** Returns a message for the operator if the last test failed. */
  Optional<String> problem() {
    return last.filter(ended -> !ended.passed())
        .map(ended -> "the restore test on %s failed: %s".formatted(ended.node(), ended.detail()));
  }
}
