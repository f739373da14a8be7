package dev.regent.controller.http.patroni;

import dev.regent.config.patroni.PatroniValues;
import dev.regent.controller.http.view.text.Words;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The query parameters of a health check.
 *
 * @param lagBytes how far a standby may be behind
 * @param replicationState {@code streaming} or {@code in archive recovery}
 * @param written whether {@code lag} refers to the received WAL instead of the replayed WAL
 * @param acceptsStale whether a standby passes although it receives no WAL
 * @param tags the tags that the node must have, with their values
 */
public record Filter(
    Optional<Long> lagBytes,
    Optional<String> replicationState,
    boolean written,
    boolean acceptsStale,
    Map<String, String> tags) {
  private static final String TAG = "tag_";

  /** The filter, or what is wrong with the parameters. */
  public sealed interface Parsed {
    /** The parameters are valid. */
    record Good(Filter filter) implements Parsed {}

    /** The parameters are invalid, and one sentence says why. */
    record Bad(String message) implements Parsed {}
  }

  /**
   * Reads {@code stale} and the parameters that Patroni knows, and ignores others, as Patroni does.
   */
  public static Parsed parse(Map<String, String> query) {
    Optional<String> lag = Optional.ofNullable(query.get("lag"));
    Optional<Long> bytes = lag.flatMap(PatroniValues::parseBytes).filter(size -> size >= 0);
    if (lag.isPresent() && bytes.isEmpty()) {
      return new Parsed.Bad(
          "lag must be a number of bytes, optionally with the unit B, kB, MB, GB or"
              + " TB, such as 10MB, got: "
              + Words.excerpt(lag.get()));
    }
    String mode = query.getOrDefault("mode", "apply");
    if (!mode.equals("apply") && !mode.equals("write")) {
      return new Parsed.Bad("mode must be apply or write, got: " + Words.excerpt(mode));
    }
    return new Parsed.Good(
        new Filter(
            bytes,
            Optional.ofNullable(query.get("replication_state")),
            mode.equals("write"),
            "true".equals(query.get("stale")),
            query.entrySet().stream()
                .filter(asked -> asked.getKey().startsWith(TAG))
                .collect(
                    Collectors.toMap(
                        asked -> asked.getKey().substring(TAG.length()), Map.Entry::getValue))));
  }

  /** Returns this filter with a limit on the lag, unless the request has set its own. */
  Filter withinAtMost(long bytes) {
    return new Filter(
        lagBytes.or(() -> Optional.of(bytes)), replicationState, written, acceptsStale, tags);
  }

  boolean admits(LocalNode node) {
    return hasTags(node) && isInState(node) && isWithinLag(node);
  }

  private boolean hasTags(LocalNode node) {
    return tags.entrySet().stream()
        .allMatch(asked ->
            node.tags()
                .map(known -> known.get(asked.getKey()))
                .filter(value -> asked.getValue().equalsIgnoreCase(value.toString()))
                .isPresent());
  }

  private boolean isInState(LocalNode node) {
    String state = node.isStreaming() ? "streaming" : "in archive recovery";
    return replicationState.isEmpty() || replicationState.get().equals(state);
  }

  /**
   * Returns whether the lag is within the limit, if there is one. An unknown lag is not within any
   * limit.
   */
  private boolean isWithinLag(LocalNode node) {
    Optional<Long> lag = written ? node.writeLagBytes() : node.replayLagBytes();
    return lagBytes.isEmpty() || lag.filter(behind -> behind <= lagBytes.get()).isPresent();
  }
}
