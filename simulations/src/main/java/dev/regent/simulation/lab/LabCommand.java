package dev.regent.simulation.lab;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Libc;
import dev.regent.config.settings.timing.Profile;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.ClusterShape;
import dev.regent.simulation.harness.hosts.Installation;
import dev.regent.simulation.harness.hosts.Lab;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.hosts.LabState;
import dev.regent.simulation.harness.hosts.Network;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DirectoryLock;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.os.ShutdownHook;
import dev.regent.simulation.lab.fault.FaultRuns;
import dev.regent.simulation.lab.fault.HostFaults;
import dev.regent.simulation.lab.scenario.LabRuns;
import dev.regent.simulation.lab.scenario.LabSteps;
import dev.regent.simulation.lab.scenario.LabTable;
import dev.regent.simulation.lab.scenario.ScenarioOutcomes;
import dev.regent.simulation.lab.scenario.TrialFile;
import dev.regent.simulation.lab.scenario.TrialRecord;
import dev.regent.simulation.lab.trial.ChangeTrial;
import dev.regent.simulation.lab.trial.SitesTrial;
import dev.regent.simulation.lab.trial.Soak;
import dev.regent.simulation.lab.trial.Torture;
import dev.regent.simulation.lab.trial.TwoSites;
import dev.regent.simulation.lab.trial.UpgradeTrial;
import dev.regent.simulation.scenario.BadScenario;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.Scenarios;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code regent lab}: runs a real cluster whose hosts are network namespaces on this machine, for
 * exploration or for the simulator's scenarios.
 */
public final class LabCommand implements SubCommand {
  private static final Duration LOCK_LIMIT = Duration.ofSeconds(5);
  private static final Duration DOWN_LIMIT = Duration.ofMinutes(1);

  @Override
  public String name() {
    return "lab";
  }

  @Override
  public String summary() {
    return "Run failure scenarios on real hosts in network namespaces";
  }

  @Override
  public String usage() {
    return HelpText.usage(forms());
  }

  @Override
  public List<Syntax> forms() {
    return List.of(LabHelp.SYNTAX);
  }

  @Override
  public int run(List<String> arguments, Terminal terminal) {
    // Each new lab gives the same addresses to new servers, so HTTP connections must not be reused.
    System.setProperty("http.keepAlive", "false");
    try {
      return run(CommandWords.of(LabHelp.SYNTAX, arguments), terminal);
    } catch (CommandWords.Wrong wrong) {
      terminal.err().println("regent: " + wrong.getMessage());
      return ExitCodes.USAGE;
    } catch (BadScenario bad) {
      terminal.err().println(bad.getMessage());
      return ExitCodes.USAGE;
    } catch (CannotStart | DrillFailed refused) {
      terminal.err().println("regent: " + refused.getMessage());
      return ExitCodes.FAILED;
    } catch (IOException | UncheckedIOException failed) {
      terminal.err().println("regent: cannot use the lab's files: " + Failure.describe(failed));
      return ExitCodes.FAILED;
    }
  }

  private static int run(CommandWords words, Terminal terminal)
      throws CommandWords.Wrong, BadScenario, IOException {
    Screen screen = new Screen(terminal);
    LabSetup site = LabSetup.of(words, terminal, screen, "lab");
    List<String> plain = words.plain();
    String verb = plain.isEmpty() ? "" : plain.getFirst();
    List<String> rest = plain.isEmpty() ? plain : plain.subList(1, plain.size());
    if (words.has("--layout") && !List.of("up", "run", "torture", "soak").contains(verb)) {
      throw new CommandWords.Wrong("only up, run, torture and soak take --layout");
    }
    return switch (verb) {
      case "up" -> up(site, ShapeOptions.shape(words), screen);
      case "down" -> down(site);
      case "shell" -> shell(site, rest);
      case "run" -> run(site, chosen(words, rest, terminal), screen);
      case "table" -> table(rest, terminal);
      case "torture" -> torture(site, words, screen);
      case "soak" -> soak(site, words, screen);
      case "change" -> change(site, words, screen);
      case "sites" -> sites(site, words, screen);
      case "upgrade" ->
          upgrade(site, ShapeOptions.shape(words), next(site, rest, terminal), screen);
      case "list" -> list(terminal);
      default ->
          throw new CommandWords.Wrong(
              "specify up, down, shell, run, table, torture, soak, change, sites, upgrade or list;"
                  + " see regent help lab");
    };
  }

  private static int up(LabSetup site, ClusterShape shape, Screen screen) throws IOException {
    Network.check();
    try (DirectoryLock _ = lock(site)) {
      return Lab.with(
          site,
          shape,
          lab -> {
            screen.print(LabHelp.of(site, lab));
            ShutdownHook.awaitSignal();
            return ExitCodes.OK;
          });
    }
  }

  private static DirectoryLock lock(LabSetup site) throws IOException {
    try {
      return DirectoryLock.of(LabState.file(site.id()));
    } catch (CannotStart _) {
      throw new CannotStart(
          "lab %s is running%s: end it with regent lab down --id %s, or choose another --id"
              .formatted(
                  site.id(),
                  LabState.read(LabState.file(site.id()))
                      .map(state -> " (process %d)".formatted(state.owner()))
                      .orElse(""),
                  site.id()));
    }
  }

  private static int down(LabSetup site) throws IOException {
    Network.check();
    LabState.read(LabState.file(site.id()))
        .filter(LabState::isOwnerAlive)
        .ifPresent(running -> {
          Libc.kill(running.owner(), Signals.TERMINATE);
          Await.until(
              DOWN_LIMIT,
              "process %d of lab %s exits".formatted(running.owner(), site.id()),
              () -> !running.isOwnerAlive());
        });
    // The process counts as dead once its first thread has exited, but it holds its lock until its
    // last thread has exited too.
    Await.holds(LOCK_LIMIT, () -> isFree(site));
    try (DirectoryLock _ = lock(site)) {
      boolean found = Lab.clean(site);
      site.say()
          .accept(
              found ? "removed lab " + site.id() : "lab %s does not exist".formatted(site.id()));
      return ExitCodes.OK;
    }
  }

  private static boolean isFree(LabSetup site) {
    try (DirectoryLock _ = lock(site)) {
      return true;
    } catch (CannotStart | IOException stillHeld) {
      return false;
    }
  }

  private static int shell(LabSetup site, List<String> rest) throws CommandWords.Wrong {
    Network.check();
    String wanted = Topology.prefix(site.id()) + (rest.isEmpty() ? "" : rest.getFirst());
    List<String> there = Network.namespaces(site.id());
    if (rest.size() != 1 || !there.contains(wanted)) {
      throw new CommandWords.Wrong(
          there.isEmpty()
              ? "lab %s is not up: regent lab up --id %s".formatted(site.id(), site.id())
              : "specify a host of lab %s: %s"
                  .formatted(
                      site.id(),
                      there.stream()
                          .map(name -> name.substring(Topology.prefix(site.id()).length()))
                          .toList()));
    }
    String shell = System.getenv().getOrDefault("SHELL", "/bin/sh");
    return Shell.interactive(List.of("ip", "netns", "exec", wanted, shell));
  }

  /**
   * What {@code regent lab run} was asked to run.
   *
   * @param file the file that receives the outcomes of the scenarios
   * @param shape the cluster on which the faults run; each scenario defines its own
   */
  private record Chosen(
      List<Scenario> scenarios,
      List<String> faults,
      Optional<TrialFile> file,
      ClusterShape shape) {}

  private static Chosen chosen(CommandWords words, List<String> names, Terminal terminal)
      throws CommandWords.Wrong, BadScenario, IOException {
    Optional<TrialFile> file =
        words.text("--json").map(terminal.directory()::resolve).map(TrialFile::new);
    if (words.has("--continue") && file.isEmpty()) {
      throw new CommandWords.Wrong("--continue needs --json FILE");
    }
    if (names.isEmpty() && !words.has("--all")) {
      throw new CommandWords.Wrong("specify scenarios, or --all; regent lab list shows them");
    }
    List<Scenario> scenarios =
        words.has("--all") ? Scenarios.all() : scenarios(names, terminal.directory());
    Optional<ClusterShape> inZones = ShapeOptions.inZones(words);
    if (inZones.isPresent() && !scenarios.isEmpty()) {
      throw new CommandWords.Wrong("a scenario sets its own nodes; use --layout only with faults");
    }
    Set<String> done =
        words.has("--continue") && file.isPresent() ? file.get().read().keySet() : Set.of();
    return new Chosen(
        scenarios.stream().filter(scenario -> !done.contains(scenario.id())).toList(),
        words.has("--all") ? HostFaults.names() : names.stream().filter(FaultRuns::has).toList(),
        file,
        inZones.orElseGet(ClusterShape::usual));
  }

  private static List<Scenario> scenarios(List<String> names, Path directory)
      throws CommandWords.Wrong, BadScenario, IOException {
    List<Scenario> scenarios = new ArrayList<>();
    for (String name : names) {
      if (!FaultRuns.has(name)) {
        List<Scenario> found = Scenarios.find(name, directory);
        if (found.isEmpty()) {
          throw new CommandWords.Wrong(
              "there is no scenario, fault or file %s; regent lab list shows all".formatted(name));
        }
        scenarios.addAll(found);
      }
    }
    return scenarios;
  }

  private static int table(List<String> files, Terminal terminal)
      throws CommandWords.Wrong, BadScenario, IOException {
    if (files.isEmpty()) {
      throw new CommandWords.Wrong("specify the files that regent lab run --json wrote");
    }
    SortedMap<String, TrialRecord> trials = new TreeMap<>();
    for (String file : files) {
      Path path = terminal.directory().resolve(file);
      if (!Files.isRegularFile(path)) {
        throw new CommandWords.Wrong("there is no file " + file);
      }
      trials.putAll(new TrialFile(path).read());
    }
    terminal.out().print(new LabTable(trials).text(Scenarios.all()));
    return ExitCodes.OK;
  }

  private static int run(LabSetup site, Chosen chosen, Screen screen) throws IOException {
    Network.check();
    try (DirectoryLock _ = lock(site)) {
      boolean passed = chosen.scenarios().isEmpty() || runScenarios(site, chosen, screen);
      int failed = FaultRuns.run(site, chosen.shape(), chosen.faults(), screen);
      return passed && failed == 0 ? ExitCodes.OK : ExitCodes.FAILED;
    }
  }

  /** Returns true if no scenario failed and at least one was not skipped. */
  private static boolean runScenarios(LabSetup site, Chosen chosen, Screen screen)
      throws IOException {
    boolean isOne = chosen.scenarios().size() == 1;
    List<ScenarioOutcomes> trials =
        new LabRuns(site, screen, isOne, chosen.file()).run(chosen.scenarios());
    long failed = trials.stream().filter(ScenarioOutcomes::failed).count();
    long skipped = trials.stream().filter(ScenarioOutcomes::skipped).count();
    long disturbed = trials.stream().filter(ScenarioOutcomes::disturbed).count();
    screen.print(
        "%n%d scenarios: %d passed on real hosts, %d failed, %d disturbed, %d skipped%n"
            .formatted(
                trials.size(),
                trials.size() - failed - disturbed - skipped,
                failed,
                disturbed,
                skipped));
    return failed == 0 && skipped < trials.size();
  }

  private static int torture(LabSetup site, CommandWords words, Screen screen)
      throws CommandWords.Wrong, IOException {
    long seed = words.number("--seed", 1);
    Duration length = Duration.ofMinutes(words.number("--minutes", 2));
    ClusterShape shape = ShapeOptions.shape(words);
    Network.check();
    try (DirectoryLock _ = lock(site)) {
      return Lab.with(site, shape, lab -> Torture.run(lab, seed, length, screen));
    }
  }

  private static int soak(LabSetup site, CommandWords words, Screen screen)
      throws CommandWords.Wrong, IOException {
    Duration length = Duration.ofMinutes(words.number("--minutes", 2));
    ClusterShape shape = ShapeOptions.shape(words);
    Network.check();
    try (DirectoryLock _ = lock(site)) {
      return Lab.with(site, shape, lab -> Soak.run(lab, length, screen));
    }
  }

  private static int change(LabSetup site, CommandWords words, Screen screen)
      throws CommandWords.Wrong, IOException {
    Profile profile = ShapeOptions.profile(words);
    Network.check();
    try (DirectoryLock _ = lock(site)) {
      return Lab.with(site, ChangeTrial.shape(profile), lab -> ChangeTrial.run(lab, screen));
    }
  }

  private static int sites(LabSetup site, CommandWords words, Screen screen)
      throws CommandWords.Wrong, IOException {
    for (String option : List.of("--package", "--profile", "--data-nodes", "--spares")) {
      if (words.has(option)) {
        throw new CommandWords.Wrong("sites takes no " + option);
      }
    }
    Network.check();
    try (DirectoryLock _ = lock(site)) {
      return LabHosts.with(
          site, TwoSites.topology(site.id()), stage -> SitesTrial.run(stage, screen));
    }
  }

  /** Returns the package to upgrade to. */
  private static Path next(LabSetup site, List<String> rest, Terminal terminal)
      throws CommandWords.Wrong {
    if (rest.size() != 1 || site.installation().isEmpty()) {
      throw new CommandWords.Wrong("specify the new package, and the old one with --package");
    }
    return Installation.existing(rest.getFirst(), terminal.directory());
  }

  private static int upgrade(LabSetup site, ClusterShape shape, Path next, Screen screen)
      throws IOException, CommandWords.Wrong {
    if (shape.witnesses().isEmpty()) {
      throw new CommandWords.Wrong("the trial gives its commands on a witness, so it needs one");
    }
    Network.check();
    try (DirectoryLock _ = lock(site)) {
      return Lab.with(site, shape, lab -> UpgradeTrial.run(lab, next, screen));
    }
  }

  private static int list(Terminal terminal) throws BadScenario {
    terminal.out().println("faults: " + String.join(", ", HostFaults.names()));
    for (Scenario scenario : Scenarios.all()) {
      terminal
          .out()
          .printf(
              "%-40s %s%n",
              scenario.id(),
              LabSteps.obstacle(scenario).map(why -> "skipped: " + why).orElse("runs"));
    }
    return ExitCodes.OK;
  }
}
