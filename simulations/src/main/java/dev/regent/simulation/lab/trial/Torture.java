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
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.Writer;
import dev.regent.simulation.lab.probes.AcknowledgedWritesCheck;
import dev.regent.simulation.lab.probes.AppendClients;
import dev.regent.simulation.world.base.SplitMix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Injects random faults on real hosts while clients work: the {@link AppendClients} append values
 * to lists and read them, and a client on each data node inserts rows into the local server. Then
 * it repairs everything, requires the cluster to recover, and checks what those clients wrote and
 * read.
 */
public final class Torture {
  private static final int WRITERS = 1_000;
  private static final Duration BEAT = Duration.ofMillis(40);
  private static final Duration CALM_LIMIT = Duration.ofMinutes(3);

  private final Lab lab;
  private final LocalCluster cluster;
  private final Screen screen;
  private final HostCommands commands;
  private final Nemesis nemesis;
  private final SplitMix chance;
  private final List<Writer> local = new ArrayList<>();
  private int episodes;

  private Torture(Lab lab, long seed, Screen screen) {
    this.lab = lab;
    this.cluster = lab.cluster();
    this.screen = screen;
    this.commands = new HostCommands(cluster, lab.network(), screen::say);
    this.nemesis = new Nemesis(seed, lab.shape());
    this.chance = new SplitMix(~seed);
  }

  /** Runs the test, prints its faults and findings, and returns an exit code. */
  public static int run(Lab lab, long seed, Duration length, Screen screen) {
    Torture torture = new Torture(lab, seed, screen);
    List<String> problems = torture.run(length);
    problems.forEach(problem -> screen.print("NOT " + problem + "\n"));
    if (!problems.isEmpty()) {
      lab.keepFiles();
      screen.say("the files are kept; logs: %s/*/log/".formatted(lab.cluster().plan().root()));
    }
    return problems.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private List<String> run(Duration length) {
    RedundancyWatch.awaitCalm(cluster, CALM_LIMIT);
    AppendClients lists = AppendClients.start(cluster, lab.network().topology(), chance);
    startWriters();
    List<String> problems = new ArrayList<>();
    try {
      MonotonicTime end = ProbeClock.now().plus(length);
      while (ProbeClock.now().isBefore(end)) {
        play(nemesis.next());
      }
      RedundancyWatch.awaitCalm(cluster, CALM_LIMIT);
    } catch (DrillFailed failed) {
      problems.add(failed.what());
    } finally {
      commands.mend();
      lists.close();
      local.forEach(Writer::close);
    }
    problems.addAll(judge(lists));
    return problems;
  }

  private void startWriters() {
    for (Server server : cluster.servers()) {
      var plan = new Writer.Plan(WRITERS + local.size(), BEAT, List.of(server));
      local.add(Writer.start(plan, cluster.client(), cluster.threadsOn(server.node())));
    }
  }

  private void play(Nemesis.Episode episode) {
    episodes++;
    for (Nemesis.Act act : episode.acts()) {
      Await.pass(act.after());
      screen.say("%d: %s".formatted(episodes, act.action()));
      try {
        commands.perform(act.action());
      } catch (DrillFailed nothingThere) {
        screen.say("%d: not done: %s".formatted(episodes, nothingThere.what()));
      }
    }
    Await.pass(episode.lasting());
    commands.mend();
    episode
        .rest()
        .ifPresentOrElse(Await::pass, () -> RedundancyWatch.awaitCalm(cluster, CALM_LIMIT));
  }

  private List<String> judge(AppendClients lists) {
    List<Commit> commits =
        local.stream().flatMap(writer -> writer.commits().acknowledged().stream()).toList();
    List<String> problems = AcknowledgedWritesCheck.broken(cluster, commits, List.of(), lists);
    screen.print(
        "%d episodes; %s; %d violations%n".formatted(episodes, lists.summary(), problems.size()));
    return problems;
  }
}
