package dev.regent.simulation.lab.scenario;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.faults.HostCommands;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.harness.probes.Rows;
import dev.regent.simulation.lab.probes.AcknowledgedWritesCheck;
import dev.regent.simulation.lab.probes.LabProbes;
import dev.regent.simulation.lab.probes.VipProbe;
import dev.regent.simulation.scenario.Judge;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Recording.Ack;
import dev.regent.simulation.scenario.Recording.Kind;
import dev.regent.simulation.scenario.Recording.Mark;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.Times;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs one of the simulator's scenarios in a lab, which is a real cluster in network namespaces. It
 * performs the steps at their times, and then judges what the test clients observed by the same
 * rules as the simulator.
 */
final class ScenarioRun {
  private static final Duration CALM_LIMIT = Duration.ofMinutes(3);
  private static final Duration SETTLING = Duration.ofSeconds(90);
  private static final Duration END_LOOK = Duration.ofSeconds(3);
  private static final Duration INSISTING = Duration.ofSeconds(2);

  private final Scenario scenario;
  private final Lab lab;
  private final LocalCluster cluster;
  private final Scene scene;
  private final SortedMap<String, String> cast;
  private final List<Mark> marks = Collections.synchronizedList(new ArrayList<>());
  private volatile MonotonicTime start = ProbeClock.now();

  private ScenarioRun(Scenario scenario, Lab lab) {
    this.scenario = scenario;
    this.lab = lab;
    this.cluster = lab.cluster();
    this.scene = Scene.of(cluster);
    this.cast = cast();
  }

  /**
   * Runs the scenario and judges it.
   *
   * @param promised the rows acknowledged in earlier runs in this lab, to which this run adds
   * @param number the number of this run, which must be unique within the lab
   * @throws DrillFailed if the scenario could not begin
   */
  static LabOutcome run(Scenario scenario, Lab lab, AcknowledgedRows promised, int number) {
    lab.network().dropDatagrams(!scenario.settings().guardsRenew());
    RedundancyWatch.awaitCalm(lab.cluster(), CALM_LIMIT);
    return new ScenarioRun(scenario, lab).run(promised, number);
  }

  private Duration beat() {
    return Duration.ofMillis(scenario.settings().writesEach());
  }

  private SortedMap<String, String> cast() {
    SortedMap<String, String> words = new TreeMap<>();
    words.put("primary", scene.primary().node().name());
    cluster
        .status()
        .flatMap(ClusterStatus::leader)
        .ifPresent(leader -> words.put("leader", leader.name()));
    List<Server> standbys = scene.standbys();
    words.put("standby", standbys.getFirst().node().name());
    if (standbys.size() > 1) {
      words.put("standby2", standbys.get(1).node().name());
    }
    lab.shape().witnesses().stream()
        .findFirst()
        .ifPresent(witness -> words.put("witness", witness.name()));
    return words;
  }

  /**
   * The state of the cluster after the steps of the scenario.
   *
   * @param judged the time at which the scenario ended, before the remaining faults were repaired
   * @param redundant whether the cluster was redundant at that time
   * @param redundantAfter how long the cluster took to become redundant, or empty if it never did
   * @param unsettled what was still missing when the cluster should have recovered
   */
  private record Observed(
      MonotonicTime judged,
      boolean redundant,
      Optional<Duration> redundantAfter,
      Optional<String> unsettled) {}

  private LabOutcome run(AcknowledgedRows promised, int number) {
    HostCommands commands = new HostCommands(cluster, lab.network(), text -> mark(Kind.DEED, text));
    var watch =
        LabProbes.start(
            cluster, lab.network().topology(), commands, new LabProbes.Run(number, beat()));
    try (watch;
        RedundancyWatch redundancy = RedundancyWatch.start(cluster)) {
      Observed observed = perform(commands, redundancy);
      watch.close();
      promised.add(watch.allCommits());
      return outcome(observed, watch, promised);
    } finally {
      commands.mend();
    }
  }

  private Observed perform(HostCommands commands, RedundancyWatch redundancy) {
    LabSteps actions = new LabSteps(cast, lab.shape().names());
    start = ProbeClock.now();
    for (Step step : scenario.steps()) {
      passUntil(step.at());
      mark(Kind.FAULT, step.text());
      try {
        commands.perform(actions.of(step));
      } catch (DrillFailed nothingThere) {
        mark(Kind.DEED, "not done: " + nothingThere.what());
      }
    }
    MonotonicTime last = ProbeClock.now();
    passUntil(scenario.length());
    MonotonicTime judged = ProbeClock.now();
    boolean redundant = redundancy.await(END_LOOK).isPresent();
    if (!redundant) {
      marks.add(mark(judged, Kind.DEED, "not redundant: " + redundancy.missing()));
    }
    MonotonicTime mended = redundant ? last : ProbeClock.now();
    commands.mend();
    Optional<MonotonicTime> since = settle(redundancy);
    return new Observed(
        judged,
        redundant,
        since.map(time -> Duration.ofNanos(Math.max(0, time.since(mended).toNanos()))),
        since.isPresent() || !scenario.settles()
            ? Optional.empty()
            : Optional.of(redundancy.missing()));
  }

  /** Waits for redundancy, and keeps resuming the cluster if it is paused, as an operator would. */
  private Optional<MonotonicTime> settle(RedundancyWatch redundancy) {
    MonotonicTime limit = ProbeClock.now().plus(SETTLING);
    Optional<MonotonicTime> since = redundancy.await(INSISTING);
    while (since.isEmpty() && ProbeClock.now().isBefore(limit)) {
      cluster
          .status()
          .filter(status -> status.phase().equals("paused"))
          .flatMap(ClusterStatus::leader)
          .ifPresent(leader -> cluster.ask(leader, "resume", Map.of()));
      since = redundancy.await(INSISTING);
    }
    return since;
  }

  private void passUntil(Duration time) {
    MonotonicTime wanted = start.plus(time);
    if (ProbeClock.now().isBefore(wanted)) {
      Await.pass(wanted.since(ProbeClock.now()));
    }
  }

  private void mark(Kind kind, String text) {
    marks.add(mark(ProbeClock.now(), kind, text));
  }

  private Mark mark(MonotonicTime at, Kind kind, String text) {
    return new Mark(Math.max(0, at.since(start).toNanos()), kind, text);
  }

  private LabOutcome outcome(Observed observed, LabProbes watch, AcknowledgedRows promised) {
    MonotonicTime judged = observed.judged();
    Duration dual = DualWrites.proven(watch.placedCommits());
    List<String> broken = new ArrayList<>();
    if (!dual.isZero()) {
      broken.add("two nodes acknowledged commits at once for " + Times.text(dual));
    }
    int lost = lost(promised, broken, observed);
    vipTrouble(observed, watch).ifPresent(broken::add);
    if (lost > 0 && !scenario.permitsLossOnHosts()) {
      broken.add(lost + " acknowledged rows are missing");
    }
    Recording recording = recording(observed, watch, Math.max(0, lost), broken);
    return new LabOutcome(
        scenario,
        recording,
        Judge.judge(recording, scenario.expectedOnHosts()),
        observed.unsettled(),
        new LabOutcome.Measures(
            Outage.longest(watch.vipCommits(), start, judged),
            Outage.longest(watch.hostsCommits(), start, judged),
            watch.readOutage(start, judged),
            dual,
            lost,
            observed.redundantAfter(),
            watch.standstill(),
            watch.vipHolders().stream().map(this::text).toList()));
  }

  private Recording recording(Observed observed, LabProbes watch, int lost, List<String> broken) {
    MonotonicTime judged = observed.judged();
    return new Recording(
        cluster.nodes().stream().map(NodeId::name).toList(),
        cast,
        watch.changes(start).stream()
            .filter(change -> change.at() <= judged.since(start).toNanos())
            .toList(),
        marks(judged),
        List.of(),
        acknowledged(watch.localCommits(), judged),
        acknowledged(watch.vipCommits(), judged),
        beat().toNanos(),
        judged.since(start).toNanos(),
        lost,
        observed.redundant(),
        broken.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", broken)));
  }

  private List<Mark> marks(MonotonicTime judged) {
    return Stream.concat(marks.stream(), LedgerDecisions.since(start, cluster).stream())
        .filter(mark -> mark.at() <= judged.since(start).toNanos())
        .sorted(Comparator.comparingLong(Mark::at))
        .toList();
  }

  private List<Ack> acknowledged(List<Commit> commits, MonotonicTime judged) {
    return commits.stream()
        .filter(commit -> commit.acknowledged().isAtLeast(start))
        .filter(commit -> commit.acknowledged().isBefore(judged))
        .map(commit ->
            new Ack(commit.acknowledged().since(start).toNanos(), commit.where().node().name()))
        .toList();
  }

  private String text(VipProbe.Holder holder) {
    Duration at = holder.since().isBefore(start) ? Duration.ZERO : holder.since().since(start);
    return "%s %s".formatted(Times.text(at), holder.host());
  }

  /** Checks that in a recovered cluster the primary has the VIP and no other node does. */
  private Optional<String> vipTrouble(Observed observed, LabProbes watch) {
    if (observed.redundantAfter().isEmpty()) {
      return Optional.empty();
    }
    List<String> holders = watch.lastHolders();
    String primary = Scene.of(cluster).primary().node().name();
    return holders.equals(List.of(primary))
        ? Optional.empty()
        : Optional.of("in the end the VIP is on %s, the primary is %s".formatted(holders, primary));
  }

  /**
   * Counts the acknowledged rows that the primary lacks. If they cannot be read, it adds the reason
   * to {@code broken} and returns -1.
   */
  private int lost(AcknowledgedRows promised, List<String> broken, Observed observed) {
    try {
      Scene now = Scene.of(cluster);
      var rows = Rows.of(now.primary(), cluster.client());
      if (observed.redundantAfter().isPresent()) {
        broken.addAll(AcknowledgedWritesCheck.differences(now, rows));
      }
      int missing = promised.missingIn(rows);
      if (scenario.permitsLossOnHosts()) {
        promised.forgetAllBut(rows);
      }
      return missing;
    } catch (SQLException | DrillFailed failed) {
      broken.add("the rows could not be checked: " + failed.getMessage());
      return -1;
    }
  }
}
