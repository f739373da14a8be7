package dev.regent.simulation.incident;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.scenario.Claim;
import dev.regent.simulation.scenario.Expectation;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.ScenarioWriter;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.scenario.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the history of a real cluster into a simulator scenario in which Regent should make the
 * same decisions. Running that scenario is called the replay. This class is the package's entry
 * point.
 *
 * <p>A history is a list of ledger events, called transitions, each of which records what was
 * decided and why. For each transition that did not follow from another one, the scenario has a
 * fault or a command that causes it. {@link #untranslated} lists the transitions that cannot be
 * reproduced exactly.
 */
public final class Incident {
  /**
   * The time of the first replayed transition. By then the witness has become the leader, as it
   * does in every new cluster.
   */
  private static final Duration LEAD = Duration.ofSeconds(15);

  /**
   * Replaces {@link #LEAD} if the simulated cluster starts with a different primary than the
   * recorded history, so that the replay has to begin with a switchover.
   */
  private static final Duration LEAD_WITH_SWITCHOVER = Duration.ofSeconds(35);

  /** An upper bound on the time between a fault and the transition that it causes. */
  private static final Duration CAUSING = Duration.ofSeconds(6);

  private static final Duration AFTER = Duration.ofSeconds(20);

  private final String name;
  private final Dump dump;
  private final IncidentCluster cluster;
  private final Recorded recorded;
  private final List<Cause> causes;

  private Incident(String name, Dump dump, IncidentCluster cluster) {
    this.name = name;
    this.dump = dump;
    this.cluster = cluster;
    boolean isFirst = Recorded.of(dump, LEAD, cluster).primary().equals(cluster.first());
    this.recorded = Recorded.of(dump, isFirst ? LEAD : LEAD_WITH_SWITCHOVER, cluster);
    this.causes = Translation.of(cluster, recorded);
  }

  /**
   * Reads an incident from a file's text.
   *
   * @param file the file's name, for messages
   * @throws BadDump with the file and place, if this version cannot read the history
   */
  public static Incident read(String file, String text) throws BadDump {
    Dump dump = DumpReader.read(file, text);
    String name = file.substring(file.lastIndexOf('/') + 1).replaceFirst("\\.json$", "");
    return new Incident(name, dump, IncidentCluster.of(file, dump));
  }

  Recorded recorded() {
    return recorded;
  }

  List<Cause> causes() {
    return causes;
  }

  /**
   * Returns the switchover that gives the simulated cluster the primary with which the recorded
   * history begins, or empty if that node is the primary anyway.
   */
  private Optional<Step> lead() {
    return recorded.primary().equals(cluster.first())
        ? Optional.empty()
        : Optional.of(new Step(Duration.ZERO, StepVerb.SWITCHOVER_TO, List.of(recorded.primary())));
  }

  /**
   * Returns the time at which the replay has finished setting up its cluster. Decisions before that
   * time are not compared with the recorded history.
   */
  Duration begins() {
    return (lead().isPresent() ? LEAD_WITH_SWITCHOVER : LEAD).minus(CAUSING);
  }

  public Scenario scenario() {
    List<Step> steps = new ArrayList<>(lead().stream().toList());
    causes.forEach(cause -> steps.addAll(cause.steps()));
    steps.sort(Comparator.comparing(Step::at));
    Duration last = recorded.moments().isEmpty() ? LEAD : recorded.moments().getLast().at();
    return new Scenario(
        name,
        "the incident of " + name,
        "the history of database " + dump.database(),
        cluster.settings(),
        steps,
        last.plus(AFTER),
        false,
        true,
        expected(),
        Optional.empty(),
        Optional.empty());
  }

  private List<Expectation> expected() {
    return cluster.settings().mode() == ProtectionMode.PERFORMANCE
        ? List.of(new Expectation(Claim.ONE_PRIMARY, List.of()))
        : List.of(
            new Expectation(Claim.ONE_PRIMARY, List.of()),
            new Expectation(Claim.NOTHING_LOST, List.of()));
  }

  /** Returns the caveats that an operator must know before trusting the replay, as sentences. */
  public List<String> remarks() {
    List<String> remarks = new ArrayList<>(cluster.assumed());
    if (!recorded.formed().isEmpty()) {
      remarks.add(
          "the first %d transitions are left out: a replay begins with a stable cluster"
              .formatted(recorded.formed().size()));
    }
    if (recorded.shortened() > 0) {
      remarks.add(
          "idle periods that were shortened to %s each: %d"
              .formatted(Times.text(Recorded.MOST_QUIET), recorded.shortened()));
    }
    lead()
        .ifPresent(step ->
            remarks.add(
                "%s was primary: the replay begins with a switchover"
                    .formatted(recorded.primary())));
    return remarks;
  }

  /** Returns the recorded transitions that have no exact translation, each with the reason. */
  public List<String> untranslated() {
    return causes.stream()
        .filter(cause -> !cause.remark().isEmpty())
        .map(cause ->
            "%s %s: %s"
                .formatted(
                    cause.moment().transition().revision(),
                    cause.moment().transition().key().event(),
                    cause.remark()))
        .toList();
  }

  /** Returns the scenario as a file that an operator can edit, with all remarks as comments. */
  public String file() {
    String comments =
        Stream.of(remarks(), untranslated())
            .flatMap(List::stream)
            .map(line -> "# " + line.replaceAll("\\p{Cntrl}", " ") + "\n")
            .collect(Collectors.joining());
    return comments + ScenarioWriter.text(scenario());
  }

  /** Aligns the recorded and the replayed transitions. */
  public Comparison compare(Recording replay) {
    return Comparison.of(this, replay);
  }
}
