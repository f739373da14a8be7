package dev.regent.simulation.incident;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Extracts facts from the human-readable details of a transition, that is, of a ledger event in an
 * exported history. The export has no separate fields for these facts.
 */
record TransitionWords(Transition transition) {
  private static final String NAME = "[A-Za-z][A-Za-z0-9_-]*";
  private static final String NAMES = NAME + "(?:, *" + NAME + ")*";

  private static final Pattern SYNC =
      Pattern.compile("each write is confirmed by ([0-9]{1,4}) of (" + NAMES + ")");
  // Where a pattern has two wordings, the second is that of older releases, whose histories can be
  // replayed too.
  private static final Pattern ALONE =
      Pattern.compile(
          "no standby is synchronous|commits do not wait for a standby|it confirms writes alone");
  private static final Pattern FOUNDERS = Pattern.compile("formation \\S+ of (" + NAMES + ")");
  private static final Pattern CONSIDERED = Pattern.compile("(" + NAME + ") at TL[0-9]");
  private static final Pattern PREFERRED =
      Pattern.compile("; (" + NAME + ") is (?:the preferred successor|to follow)");
  private static final Pattern MODE =
      Pattern.compile("^(?:requested replication mode:|mode) ([a-z]+)");
  private static final Pattern STOPPING = Pattern.compile("^(" + NAME + ") is to stop so that");

  /** Returns the new synchronous standbys, or empty if the transition does not name them. */
  Optional<List<String>> members() {
    if (transition.what() == TransitionKind.SYNC_PLANNED) {
      return Optional.empty();
    }
    Matcher some = SYNC.matcher(transition.details());
    if (some.find()) {
      return Optional.of(names(some.group(2)));
    }
    return ALONE.matcher(transition.details()).find() ? Optional.of(List.of()) : Optional.empty();
  }

  int confirmations() {
    Matcher some = SYNC.matcher(transition.details());
    return some.find() ? Integer.parseInt(some.group(1)) : 0;
  }

  /** Returns the founding voters, if this transition records the cluster's formation. */
  List<String> founders() {
    Matcher all = FOUNDERS.matcher(transition.details());
    return all.find() ? names(all.group(1)) : List.of();
  }

  /** Returns the nodes whose WAL positions were compared to choose a primary. */
  List<String> considered() {
    return CONSIDERED.matcher(transition.details()).results().map(it -> it.group(1)).toList();
  }

  /** Returns the successor that an operator requested. */
  Optional<String> preferred() {
    return PREFERRED.matcher(transition.details()).results().map(it -> it.group(1)).findFirst();
  }

  /** Returns the primary that a switchover asks to stop. */
  Optional<String> stopping() {
    return STOPPING.matcher(transition.details()).results().map(it -> it.group(1)).findFirst();
  }

  /** Returns the replication mode that an operator requested. */
  Optional<String> orderedMode() {
    return MODE.matcher(transition.details()).results().map(it -> it.group(1)).findFirst();
  }

  boolean isImmediate() {
    return transition.details().endsWith("stop it at once");
  }

  boolean mayLose() {
    return transition.details().contains("loss of acknowledged writes is accepted");
  }

  private static List<String> names(String list) {
    return Stream.of(list.split(","))
        .map(String::strip)
        .filter(name -> !name.isEmpty() && !name.equals("nobody"))
        .toList();
  }
}
