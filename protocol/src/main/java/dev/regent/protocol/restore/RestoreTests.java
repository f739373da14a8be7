package dev.regent.protocol.restore;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.RestorablePeriod;
import dev.regent.protocol.text.Limit;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The tests that restore the newest backup on a standby.
 *
 * @param every the time between two tests; zero if they run only on demand
 * @param restoreTime how long the restore took in the last test that passed
 */
public record RestoreTests(
    Duration every, Optional<Order> order, Optional<Result> last, Optional<Duration> restoreTime) {

  /** One test a week, and none so far. */
  public static final RestoreTests STANDARD =
      new RestoreTests(Duration.ofDays(7), Optional.empty(), Optional.empty(), Optional.empty());

  /** A test that the ledger entry {@code id} ordered {@code node} to run. */
  public record Order(Revision id, NodeId node) {}

  /**
   * How a test ended.
   *
   * @param took the time of the whole test
   * @param restoreTime the part of that time until the restored server had replayed all WAL; empty
   *     if the test failed
   * @param detail what was checked, or why the test failed
   */
  public record Result(
      Order order,
      Instant at,
      Duration took,
      Optional<Duration> restoreTime,
      @Limit(bytes = Limit.MESSAGE_BYTES) String detail) {

    public boolean passed() {
      return restoreTime.isPresent();
    }
  }

  public RestoreTests withInterval(Duration next) {
    return new RestoreTests(next, order, last, restoreTime);
  }

  public RestoreTests with(Order next) {
    return new RestoreTests(every, Optional.of(next), last, restoreTime);
  }

  /** Returns the state after the ordered test has ended with this result. */
  public RestoreTests with(Result result) {
    return new RestoreTests(
        every, Optional.empty(), Optional.of(result), result.restoreTime().or(() -> restoreTime));
  }

  /**
   * Returns whether the next test is due, because the time {@code every} has passed since the last
   * one. Before the first test, that time counts from the earliest moment to which the existing
   * backups can be restored.
   */
  public boolean isDue(BackupSummary existing, Instant now) {
    Optional<Instant> since =
        last.map(Result::at)
            .or(() -> existing.periods().stream().map(RestorablePeriod::from).findFirst());
    return every.isPositive() && since.filter(at -> !at.plus(every).isAfter(now)).isPresent();
  }
}
