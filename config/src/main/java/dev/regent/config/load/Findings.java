package dev.regent.config.load;

import dev.regent.config.settings.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What reading the files gave: where each setting was written, and the problems so far.
 *
 * <p>A value that cannot be used is reported once, where it is read. A relation that such a value
 * takes part in says nothing, so it is not reported as well.
 */
final class Findings {
  private static final int MAX_PROBLEMS = 200;

  private final SourceLine start;
  private final Map<String, SourceLine> places = new TreeMap<>();
  private final Map<String, Optional<String>> values = new TreeMap<>();
  private final TreeSet<String> unusable = new TreeSet<>();
  private final TreeSet<String> incomplete = new TreeSet<>();
  private final List<ConfigProblem> problems = new ArrayList<>();

  /** Settings that are written nowhere are missing at {@code start}. */
  Findings(SourceLine start) {
    this.start = start;
  }

  /** Records where a setting is written, and how it may be shown. */
  void wrote(String key, SourceLine place, Optional<String> shown) {
    places.put(key, place);
    values.put(key, shown);
  }

  /** Reports a value that cannot be used; once, and not when the section around it was reported. */
  void refuse(String key, String wrong, String allowed) {
    if (!isUnusable(key)) {
      report(key, wrong, allowed);
    }
    unusable.add(key);
  }

  /** Whether the value, or what it is in, was reported already. */
  boolean isUnusable(String key) {
    return withSections(key).anyMatch(unusable::contains);
  }

  /** Says that not all names in a list are known; relations that need them all say nothing. */
  void incomplete(String list) {
    incomplete.add(list);
  }

  /** Reports relations that do not hold, at the first of their settings that a person wrote. */
  void refuseAll(List<Violation> violations) {
    for (Violation violation : violations) {
      if (violation.keys().stream().noneMatch(this::saysNothing)) {
        report(toBlame(violation), violation.wrong(), violation.allowed());
      }
    }
  }

  /** Says that a value, or all in a section, is a placeholder from now on. */
  void unusable(String key) {
    unusable.add(key);
  }

  List<ConfigProblem> problems() {
    return problems.stream().sorted(ConfigProblem.ORDER).distinct().limit(MAX_PROBLEMS).toList();
  }

  private String toBlame(Violation violation) {
    return violation.keys().stream()
        .filter(places::containsKey)
        .findFirst()
        .orElse(violation.keys().getFirst());
  }

  private void report(String key, String wrong, String allowed) {
    SourceLine place = placeOf(key);
    Optional<String> value = values.getOrDefault(key, Optional.empty());
    problems.add(new ConfigProblem(place.file(), place.line(), key, value, wrong, allowed));
  }

  private boolean saysNothing(String key) {
    return incomplete.contains(key) || isUnusable(key);
  }

  /** Returns the key and the sections that contain it, innermost first. */
  private static Stream<String> withSections(String key) {
    return IntStream.iterate(key.length(), end -> end > 0, end -> end - 1)
        .filter(end -> end == key.length() || key.charAt(end) == '.' || key.charAt(end) == '[')
        .mapToObj(end -> key.substring(0, end));
  }

  /** Returns the setting's own place, or that of the innermost written section around it. */
  private SourceLine placeOf(String key) {
    return withSections(key)
        .flatMap(one -> Stream.ofNullable(places.get(one)))
        .findFirst()
        .orElse(start);
  }
}
