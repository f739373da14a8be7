package dev.regent.controller.http.patroni;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Translates a node's tags into Patroni's names. */
final class PatroniTags {
  private static final Map<String, String> WORDS =
      Map.of(
          "never-primary", "nofailover",
          "never-synchronous", "nosync",
          "no-readers", "noloadbalance");

  private PatroniTags() {}

  /** Returns nothing if there is no tag, because Patroni then omits the field. */
  static Optional<SortedMap<String, Object>> of(Collection<String> tags, Optional<String> follows) {
    TreeMap<String, Object> words = new TreeMap<>();
    follows.ifPresent(node -> words.put("replicatefrom", node));
    tags.stream().filter(WORDS::containsKey).forEach(tag -> words.put(WORDS.get(tag), true));
    return words.isEmpty() ? Optional.empty() : Optional.of(words);
  }
}
