package dev.regent.agent.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;

/** What every code means that status, history, refusals and metrics have, and what to do. */
final class Explanations {
  /** The sections, in the order in which they are read, with what their codes are. */
  private static final List<Section> SECTIONS =
      List.of(
          new Section("phases", "phase", "Phases of a database (`phase` in status)"),
          new Section("waiting", "reason to wait", "What a leader waits for (`waitingFor`)"),
          new Section("reasons", "reason", "Why a primary was revoked (`reason` in the history)"),
          new Section("refusals", "refusal", "Refusals (`error` of the HTTP API)"),
          new Section("problems", "problem", "What an agent could not do (`problem.code`)"),
          new Section("warnings", "warning", "What to mend before it hurts (`warnings.code`)"));

  private static final Config TEXTS =
      ConfigFactory.parseResources(Explanations.class, "explanations.conf");

  private Explanations() {}

  private record Section(String key, String kind, String title) {}

  /**
   * One meaning of a code.
   *
   * @param kind what it is, as {@code warning}
   * @param cause why it is so, in a sentence
   * @param mend what to do
   */
  record Explanation(String code, String kind, String cause, String mend) {
    Text text() {
      return new Text()
          .line("%s (%s)".formatted(code, kind))
          .line("  " + cause)
          .line("  What to do: " + mend);
    }
  }

  /** Returns the meanings of a code, or none if this release does not know it. */
  static List<Explanation> of(String code) {
    return all().stream().filter(one -> one.code().equals(code)).toList();
  }

  /** All, by section and then by code; a code may have a meaning in several. */
  static List<Explanation> all() {
    return SECTIONS.stream().flatMap(section -> of(section).stream()).toList();
  }

  private static List<Explanation> of(Section section) {
    Config texts = TEXTS.getConfig(section.key());
    return texts.root().keySet().stream()
        .sorted()
        .map(code -> explanation(code, section.kind(), texts.getStringList(code)))
        .toList();
  }

  private static Explanation explanation(String code, String kind, List<String> words) {
    return new Explanation(code, kind, words.getFirst(), words.getLast());
  }

  /** The document that has all of them. */
  static String document() {
    StringBuilder text = new StringBuilder();
    text.append("# What each code means, and what to do\n\n");
    text.append("`./regent explain CODE` says the same of one. ");
    text.append("Made by `./regent explain --document > docs/codes.md`.\n");
    for (Section section : SECTIONS) {
      text.append(
          "\n## %s\n\n| code | why | what to do |\n|---|---|---|\n".formatted(section.title()));
      of(section)
          .forEach(one ->
              text.append("| `%s` | %s | %s |\n".formatted(one.code(), one.cause(), one.mend())));
    }
    return text.toString();
  }
}
