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
 * Collects where each setting was written, and the problems that have been found so far.
 *
 * <p>An unusable value is reported once, where it is read, and a {@linkplain Form#placeholder
 * placeholder} replaces it. A violated rule that involves such a value is not reported as well,
 * because it would only describe the placeholder.
 */
final class Findings {
  private static final int MAX_PROBLEMS = 200;

  private final SourceLine start;
  private final Map<String, SourceLine> places = new TreeMap<>();
  private final Map<String, Optional<String>> values = new TreeMap<>();
  private final TreeSet<String> unusable = new TreeSet<>();
  private final TreeSet<String> incomplete = new TreeSet<>();
  private final List<ConfigProblem> problems = new ArrayList<>();

  /**
   * Creates empty findings.
   *
   * @param start the line at which a missing setting is reported if no section around it was
   *     written either
   */
  Findings(SourceLine start) {
    this.start = start;
  }

  /** Records where a setting is written, and the value that messages may show for it. */
  void wrote(String key, SourceLine place, Optional<String> shown) {
    places.put(key, place);
    values.put(key, shown);
  }

  boolean isWritten(String key) {
    return places.containsKey(key);
  }

  /** Reports an unusable value, unless it or a section around it has been reported already. */
  void refuse(String key, String wrong, String allowed) {
    if (!isUnusable(key)) {
      report(key, wrong, allowed);
    }
    unusable.add(key);
  }

  /** Returns whether the value, or a section around it, is known to be unusable. */
  boolean isUnusable(String key) {
    return withSections(key).anyMatch(unusable::contains);
  }

  /**
   * Records that some elements of a list could not be read. Violations of rules that involve this
   * list are then not reported.
   */
  void incomplete(String list) {
    incomplete.add(list);
  }

  /** Reports each violation at the first of its settings that appears in a file. */
  void refuseAll(List<Violation> violations) {
    for (Violation violation : violations) {
      if (violation.keys().stream().noneMatch(this::saysNothing)) {
        report(toBlame(violation), violation.wrong(), violation.allowed());
      }
    }
  }

  /** Marks a value, or a whole section, as a placeholder, without reporting it. */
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
