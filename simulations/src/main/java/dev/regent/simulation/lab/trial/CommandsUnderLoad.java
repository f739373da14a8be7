package dev.regent.simulation.lab.trial;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.faults.HostCommands;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.StallDetector;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.lab.probes.AcknowledgedWritesCheck;
import dev.regent.simulation.lab.probes.AppendClients;
import dev.regent.simulation.lab.probes.LabProbes;
import dev.regent.simulation.scenario.Times;
import dev.regent.simulation.world.base.SplitMix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Gives a cluster one command after another while clients write. Every acknowledged write must
 * exist in the end. A command may interrupt the writes only if it is expected to change the
 * primary, and then only for a limited time.
 */
final class CommandsUnderLoad {
  static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration BEAT = Duration.ofMillis(60);

  private final Lab lab;
  private final LocalCluster cluster;
  private final Screen screen;
  private final LabProbes watch;
  private final List<Span> spans = new ArrayList<>();

  private CommandsUnderLoad(Lab lab, Screen screen, LabProbes watch) {
    this.watch = watch;
    this.lab = lab;
    this.cluster = lab.cluster();
    this.screen = screen;
  }

  /** The period from a command until the cluster is redundant in its new state. */
  private record Span(
      String order, ChangeImpact.Effect effect, MonotonicTime from, MonotonicTime to) {}

  /** Runs the commands, prints the effect of each on clients, and returns an exit code. */
  static int run(Lab lab, Screen screen, Consumer<CommandsUnderLoad> orders) {
    RedundancyWatch.awaitCalm(lab.cluster(), LIMIT);
    HostCommands commands = new HostCommands(lab.cluster(), lab.network(), screen::say);
    LabProbes watch =
        LabProbes.start(
            lab.cluster(), lab.network().topology(), commands, new LabProbes.Run(1, BEAT));
    List<String> problems = new CommandsUnderLoad(lab, screen, watch).run(orders);
    problems.forEach(problem -> screen.print("NOT " + problem + "\n"));
    if (!problems.isEmpty()) {
      lab.keepFiles();
      screen.say("the files are kept; logs: %s/*/log/".formatted(lab.cluster().plan().root()));
    }
    return problems.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  /**
   * Carries out a command, and returns when the cluster is redundant and its clients write.
   *
   * @param effect what the command does to the servers
   * @throws DrillFailed if that takes too long
   */
  void give(String order, ChangeImpact.Effect effect, Runnable carryOut) {
    MonotonicTime start = ProbeClock.now();
    screen.say(order);
    carryOut.run();
    RedundancyWatch.awaitCalm(cluster, LIMIT);
    MonotonicTime end = ProbeClock.now();
    spans.add(new Span(order, effect, start, end));
    Await.until(
        LIMIT,
        "clients write through the VIP and the list of hosts after " + order,
        () ->
            Stream.of(watch.vipCommits(), watch.hostsCommits())
                .allMatch(
                    commits -> commits.stream().anyMatch(one -> end.isBefore(one.invoked()))));
  }

  private List<String> run(Consumer<CommandsUnderLoad> orders) {
    AppendClients lists = AppendClients.start(cluster, lab.network().topology(), new SplitMix(1));
    List<String> problems = new ArrayList<>();
    try (watch;
        lists) {
      orders.accept(this);
    } catch (DrillFailed failed) {
      problems.add(failed.what());
      settle().ifPresent(problems::add);
    }
    problems.addAll(
        AcknowledgedWritesCheck.broken(cluster, watch.placedCommits(), watch.vipCommits(), lists));
    problems.addAll(noticed());
    screen.print(
        "%n%d rows acknowledged; %s; %d problems%n"
            .formatted(watch.allCommits().size(), lists.summary(), problems.size()));
    return problems;
  }

  /**
   * Waits for redundancy before the rows are checked, because a node that is still recovering may
   * have rows that would count as missing. Returns the problem if the wait times out.
   */
  private Optional<String> settle() {
    try {
      RedundancyWatch.awaitCalm(cluster, LIMIT);
      return Optional.empty();
    } catch (DrillFailed never) {
      return Optional.of(never.what());
    }
  }

  /**
   * Prints the outages during each command, and returns a complaint for each outage that was too
   * long. It returns none if the machine stalled, because the times then prove nothing.
   */
  private List<String> noticed() {
    List<ChangeImpact> all = spans.stream().map(this::seen).toList();
    screen.print(ChangeImpact.header());
    all.forEach(each -> screen.print(each.line()));
    List<String> troubles =
        all.stream().flatMap(each -> each.trouble(cluster.timings().watch()).stream()).toList();
    if (watch.standstill().compareTo(StallDetector.LONG) < 0) {
      return troubles;
    }
    screen.say(
        "disturbed: this process got no CPU for %s, so times prove nothing"
            .formatted(Times.text(watch.standstill())));
    troubles.forEach(screen::say);
    return List.of();
  }

  private ChangeImpact seen(Span span) {
    return new ChangeImpact(
        span.order(),
        span.effect(),
        span.to().since(span.from()),
        Outage.longest(watch.vipCommits(), span.from(), span.to()),
        Outage.longest(watch.hostsCommits(), span.from(), span.to()),
        watch.readOutage(span.from(), span.to()));
  }
}
