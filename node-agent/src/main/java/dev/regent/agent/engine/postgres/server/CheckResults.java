package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of checks that keep failing or do not end, because the absence of their warnings would
 * otherwise suggest that all is well (Q12). A check is named by its subject, which completes
 * "Regent cannot check ...". This class is thread-safe.
 */
public final class CheckResults {
  private static final Logger LOG = LoggerFactory.getLogger(CheckResults.class);

  private static final int FAILURES_THAT_COUNT = 3;
  private static final Duration TOLERATED = Duration.ofSeconds(10);
  private static final Duration LONGEST_RUN = Duration.ofMinutes(1);

  /**
   * A failed check is forgotten if it has not been repeated for this long, because it is evidently
   * no longer needed.
   */
  private static final Duration FORGOTTEN = Duration.ofMinutes(5);

  private final Warnings warnings;
  private final Waits waits;
  private final Map<String, Long> running = new LinkedHashMap<>();
  private final Map<String, Failures> failing = new LinkedHashMap<>();
  private Optional<PostgresStatus> role = Optional.empty();
  private long roleSince;

  private record Failures(long since, long lastAt, int count, String reason) {}

  public CheckResults(Warnings warnings, Waits waits) {
    this.warnings = warnings;
    this.waits = waits;
  }

  /** Runs a check, and records its result instead of throwing. */
  public void run(String subject, BackgroundTask.Work check) {
    begin(subject);
    try {
      check.run();
      succeeded(subject);
    } catch (JobFailed | IOException | RuntimeException failure) {
      failed(subject, failure);
    } finally {
      end(subject);
    }
  }

  private synchronized void begin(String subject) {
    running.put(subject, waits.now());
  }

  private synchronized void end(String subject) {
    running.remove(subject);
  }

  public synchronized void succeeded(String subject) {
    failing.remove(subject);
  }

  public synchronized boolean hasFailed(String subject) {
    return failing.containsKey(subject);
  }

  public void failed(String subject, Exception failure) {
    String reason =
        failure instanceof JobFailed ? SqlSession.briefly(failure) : Failure.describe(failure);
    if (!isNews(subject, reason)) {
      return;
    }
    if (failure instanceof RuntimeException) {
      LOG.warn("Could not check {}", subject, failure);
    } else {
      LOG.info("Could not check {}: {}", subject, Failure.describe(failure));
    }
  }

  /** Counts a failure, and returns whether its reason differs from that of the last one. */
  private synchronized boolean isNews(String subject, String reason) {
    long now = waits.now();
    Failures before = failing.getOrDefault(subject, new Failures(now, now, 0, ""));
    failing.put(subject, new Failures(before.since(), now, before.count() + 1, reason));
    return !before.reason().equals(reason);
  }

  /**
   * Updates the warning after a health check.
   *
   * @param answered the server's role, or nothing if the health check has failed. No warning is
   *     needed then, because the status already shows the failed health check, which explains why
   *     the other checks fail too.
   */
  public void review(Optional<PostgresStatus> answered) {
    warnings.set(WarningCode.CHECK_FAILING, warning(answered));
  }

  private synchronized Optional<String> warning(Optional<PostgresStatus> answered) {
    if (answered.isEmpty() || !answered.equals(role)) {
      role = answered;
      roleSince = waits.now();
    }
    if (failing.isEmpty() && running.isEmpty()) {
      return Optional.empty();
    }
    failing.values().removeIf(one -> waits.passed(one.lastAt(), FORGOTTEN));
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    String hangs = "the check has not ended within " + DurationFormat.of(LONGEST_RUN);
    running.forEach((subject, since) -> {
      if (lasts(since, waits.now(), LONGEST_RUN)) {
        byReason.computeIfAbsent(hangs, _ -> new ArrayList<>()).add(subject);
      }
    });
    failing.forEach((subject, one) -> {
      if (one.count() >= FAILURES_THAT_COUNT && lasts(one.since(), one.lastAt(), TOLERATED)) {
        byReason.computeIfAbsent(one.reason(), _ -> new ArrayList<>()).add(subject);
      }
    });
    return byReason.entrySet().stream()
        .map(one -> "%s (%s)".formatted(String.join(", ", one.getValue()), one.getKey()))
        .reduce((one, other) -> one + "; " + other)
        .map(Quote::forMessage)
        .map("Regent cannot check %s. A problem there would go unnoticed."::formatted);
  }

  /**
   * Returns whether a period is at least {@code time} long, counting only the part since the server
   * began to answer in its present role.
   */
  private boolean lasts(long from, long until, Duration time) {
    return Math.min(until - from, until - roleSince) >= time.toNanos();
  }
}
