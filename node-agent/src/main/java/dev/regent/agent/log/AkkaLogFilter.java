package dev.regent.agent.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Replaces the warnings that Akka repeats during an outage with one plain sentence every five
 * minutes. Otherwise they hide the few lines that explain the outage. At the level DEBUG, and for
 * any warning that is not listed here, Akka's own text is logged.
 */
public final class AkkaLogFilter extends TurboFilter {
  private static final Duration REPEAT_AFTER = Duration.ofMinutes(5);
  private static final int SENTENCES_MAX = 100;

  /** Matches an Akka address, and captures its host. */
  private static final String HOST = "akka://[^@]*@(\\[\\S+?]|[^\\s:]+):\\d+";

  private static final String STREAM = "Outbound \\w+ stream to \\[" + HOST + "] failed.*";
  private static final String NO_ANSWER =
      "Cannot connect to Regent on $1. Check that it is running and that its ports are reachable.";

  /**
   * Matches Akka's false warnings about late heartbeats. Akka warns when an interval exceeds two
   * thirds of its setting acceptable-heartbeat-pause. With the values in regent-membership.conf,
   * that limit is below the regular interval of 2 s. Intervals of up to 3 s are normal.
   */
  private static final Pattern PUNCTUAL_HEARTBEAT =
      Pattern.compile("heartbeat interval is growing too large for .*: [12]\\d{3} millis");

  private static final List<Rewording> REWORDINGS =
      List.of(
          new Rewording(STREAM + "(?:HandshakeTimeout|StreamTcp)Exception.*", NO_ANSWER),
          new Rewording("Quarantine of \\[" + HOST + "] ignored because unknown UID.*", NO_ANSWER),
          new Rewording(
              ".* - Couldn't join seed nodes .*", "No other node of the cluster has answered yet."),
          new Rewording(
              ".* - Marking node as UNREACHABLE \\[Member\\(" + HOST + ".*",
              "Regent on $1 has stopped answering."),
          new Rewording(
              ".* - Scheduled sending of heartbeat was delayed.*",
              "This daemon sent a heartbeat late. Check the machine for an overloaded CPU."),
          new Rewording(
              "heartbeat interval is growing too large for address " + HOST + ".*",
              "Heartbeats from $1 are arriving late. Check its CPU load and the network."),
          new Rewording(
              "Sending an 2xx 'early' response .*",
              "An HTTP client announced a body for a request that needs none."),
          new Rewording(
              "Stash buffer is full, dropping message.*",
              "A write to the state directory is slow, so messages from other nodes were dropped."
                  + " Those nodes will repeat them."));

  private final LongSupplier nanoTime;
  private final SequencedMap<String, Long> lastLogged = new LinkedHashMap<>();

  private record Rewording(Pattern original, String sentence) {
    Rewording(String original, String sentence) {
      this(Pattern.compile(original, Pattern.DOTALL), sentence);
    }

    Optional<String> of(String message) {
      Matcher matcher = original.matcher(message);
      return matcher.matches() ? Optional.of(matcher.replaceFirst(sentence)) : Optional.empty();
    }
  }

  public AkkaLogFilter() {
    this(System::nanoTime);
  }

  AkkaLogFilter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    if (format == null || !Level.WARN.equals(level) || logger.isDebugEnabled()) {
      return FilterReply.NEUTRAL;
    }
    if (PUNCTUAL_HEARTBEAT.matcher(format).matches()) {
      return FilterReply.DENY;
    }
    Optional<String> sentence =
        REWORDINGS.stream().flatMap(rewording -> rewording.of(format).stream()).findFirst();
    sentence
        .filter(this::isDue)
        .ifPresent(logger.getLoggerContext().getLogger("dev.regent.cluster")::warn);
    return sentence.isPresent() ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  private synchronized boolean isDue(String sentence) {
    long now = nanoTime.getAsLong();
    Long last = lastLogged.get(sentence);
    if (last != null && now - last < REPEAT_AFTER.toNanos()) {
      return false;
    }
    lastLogged.putLast(sentence, now);
    if (lastLogged.size() > SENTENCES_MAX) {
      lastLogged.pollFirstEntry();
    }
    return true;
  }
}
