package dev.regent.simulation.demo;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.linux.process.Failure;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DirectoryLock;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.ShutdownHook;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code regent demo}: runs three nodes on this machine to explore, drill or measure them. */
public final class DemoCommand implements SubCommand {
  /** Where the other commands look for the nodes of a demo. */
  private static final Path URLS = Path.of(".regent", "demo", "urls");

  private static final Path DIRECTORY = Path.of(".regent", "demo");

  @Override
  public String name() {
    return "demo";
  }

  @Override
  public String summary() {
    return "Run a three-node cluster on this machine";
  }

  @Override
  public String usage() {
    return HelpText.usage(forms());
  }

  @Override
  public List<Syntax> forms() {
    return List.of(DemoOptions.SYNTAX);
  }

  @Override
  public int run(List<String> arguments, Terminal terminal) {
    try {
      return demo(DemoOptions.parse(arguments), terminal);
    } catch (CommandWords.Wrong wrong) {
      terminal.err().println("regent: " + wrong.getMessage());
      return ExitCodes.USAGE;
    } catch (CannotStart | DrillFailed refused) {
      terminal.err().println("regent: " + refused.getMessage());
      return ExitCodes.FAILED;
    } catch (IOException failed) {
      terminal.err().println("regent: cannot use the demo's files: " + Failure.describe(failed));
      return ExitCodes.FAILED;
    }
  }

  private static int demo(DemoOptions options, Terminal terminal) throws IOException {
    if (options.mode() == DemoOptions.Mode.POOLER) {
      PoolerDemo.requirePgBouncer();
    }
    Screen screen = new Screen(terminal);
    Path base = terminal.directory().toAbsolutePath().normalize();
    Path wanted = base.resolve(options.directory().map(Path::of).orElse(DIRECTORY));
    var programs = new PostgresInstallation(screen::say).find();
    ClusterDirectory place = ClusterDirectory.of(wanted, DemoPlanner.NODES, programs, screen::say);
    try (DirectoryLock _ = DirectoryLock.of(place.root())) {
      if (place.endProcesses()) {
        screen.say("stopped the processes that an earlier demo left running in " + place.root());
      }
      ClusterPlan plan = new DemoPlanner(options, programs, screen::say).plan(place);
      return run(options, new LocalCluster(plan, screen::say), screen, base.resolve(URLS));
    }
  }

  private static int run(DemoOptions options, LocalCluster cluster, Screen screen, Path urls)
      throws IOException {
    ShutdownHook ending = ShutdownHook.watch(() -> end(cluster, urls));
    try {
      cluster.start(options.keep());
      if (!cluster.plan().secured()) {
        ClusterFiles.writeUrls(urls, cluster.plan());
      }
      return show(options, cluster, screen);
    } finally {
      ending.close();
    }
  }

  private static void end(LocalCluster cluster, Path urls) {
    cluster.close();
    try {
      Files.deleteIfExists(urls);
    } catch (IOException leftThere) {
      // If the file remains, other commands just report that no node answers at those URLs.
    }
  }

  private static int show(DemoOptions options, LocalCluster cluster, Screen screen)
      throws IOException {
    return switch (options.mode()) {
      case SHOW -> new InteractiveDemo(cluster, screen).run();
      case POOLER -> new PoolerDemo(cluster, screen).run();
      case DRILL -> new DrillRun(options, cluster, screen).run();
      case MEASURE -> new Measurement(cluster, screen).run();
    };
  }
}
