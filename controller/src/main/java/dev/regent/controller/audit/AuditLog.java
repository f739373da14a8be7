package dev.regent.controller.audit;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Writes JSON objects to the logger {@code audit}, at a bounded rate (C6).
 *
 * <p>Each kind of caller, such as operators or unauthenticated clients, has its own instance of
 * this class, so a flood of requests from one kind cannot displace the records of another. No
 * method waits for a disk.
 */
public final class AuditLog {
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private static final int MAX_VALUE_CHARACTERS = 200;

  /**
   * The most records that are written in a minute: in total, and for one source, such as a client's
   * IP address.
   */
  public record Limit(int all, int ofOneSource) {
    /**
     * The limit for callers that can change nothing: those with the role reader, and
     * unauthenticated ones.
     */
    public static final Limit LOW = new Limit(120, 20);

    /**
     * The limit for operators and admins. It stays far below the rate at which journald begins to
     * drop a service's lines.
     */
    public static final Limit HIGH = new Limit(1200, 600);
  }

  private final String callers;
  private final Limit limit;
  private final Consumer<String> output;
  private final Executor afterPeriod;
  private final Map<String, Integer> bySource = new HashMap<>();
  private int written;
  private long omitted;

  /**
   * Creates the log for one kind of caller.
   *
   * @param callers the name of that kind. It appears in the record that says how many records were
   *     left out in a minute because of the limit.
   */
  public AuditLog(String callers, Limit limit) {
    this(
        callers,
        limit,
        LoggerFactory.getLogger("audit")::info,
        CompletableFuture.delayedExecutor(PERIOD.toSeconds(), TimeUnit.SECONDS, Runnable::run));
  }

  AuditLog(String callers, Limit limit, Consumer<String> output, Executor afterPeriod) {
    this.callers = callers;
    this.limit = limit;
    this.output = output;
    this.afterPeriod = afterPeriod;
  }

  /** Returns a record to which the caller adds its fields. */
  public static SequencedMap<String, Object> event(String name) {
    return new LinkedHashMap<>(Map.of("event", name));
  }

  /** Writes the record, or only counts it if a limit has been reached in this minute. */
  public synchronized void offer(String source, SequencedMap<String, Object> record) {
    if (written >= limit.all() || bySource.getOrDefault(source, 0) >= limit.ofOneSource()) {
      omitted++;
      return;
    }
    bySource.merge(source, 1, Integer::sum);
    if (written++ == 0) {
      afterPeriod.execute(this::endPeriod);
    }
    write(record);
  }

  /** Writes the record whatever the limits are. */
  public void write(SequencedMap<String, Object> record) {
    output.accept(
        record.entrySet().stream()
            .map(field -> json(field.getKey()) + ":" + json(field.getValue()))
            .collect(Collectors.joining(",", "{", "}")));
  }

  private synchronized void endPeriod() {
    if (omitted > 0) {
      SequencedMap<String, Object> record = event("omitted");
      record.put("callers", callers);
      record.put("count", omitted);
      write(record);
    }
    bySource.clear();
    written = 0;
    omitted = 0;
  }

  private static String json(Object value) {
    if (!(value instanceof String text)) {
      return value.toString();
    }
    StringBuilder quoted = new StringBuilder("\"");
    for (char letter :
        text.substring(0, Math.min(text.length(), MAX_VALUE_CHARACTERS)).toCharArray()) {
      // Escape everything but printable ASCII, because the record may be shown on the operator's
      // terminal.
      boolean isPlain = letter >= ' ' && letter <= '~' && letter != '"' && letter != '\\';
      quoted.append(isPlain ? String.valueOf(letter) : "\\u%04x".formatted((int) letter));
    }
    return quoted.append('"').toString();
  }
}
