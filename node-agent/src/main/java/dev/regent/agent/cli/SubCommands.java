package dev.regent.agent.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** The commands: those of this package first, then what other modules add. */
final class SubCommands {
  private final List<SubCommand> own;

  private SubCommands(List<SubCommand> own) {
    this.own = List.copyOf(own);
  }

  static SubCommands all() {
    List<SubCommand> own = new ArrayList<>();
    own.add(new SetupCommand(Answers.ofProcess(), Path.of("/")));
    own.add(new NodeCommand());
    own.add(new StatusCommand());
    own.add(new TopologyCommand());
    own.add(new CellsCommand());
    own.add(new WatchCommand(TerminalKeys::open));
    own.add(new HistoryCommand());
    own.addAll(ChangeCommands.all(Consent.ofProcess()));
    own.add(new RestartCommand());
    own.add(new UpgradeCommand());
    own.add(SettingsCommands.parameters());
    own.add(SettingsCommands.accessRules());
    own.add(new InviteCommand());
    own.add(new SecurityCommand(Answers.ofProcess()));
    own.add(new KeyCommand());
    own.add(new TokenCommand());
    own.add(new DoctorCommand());
    own.add(new ExplainCommand());
    own.add(new AdoptCommand());
    own.add(new ReleaseCommand());
    own.add(new ImportCommand());
    own.add(new VersionCommand());
    return new SubCommands(own);
  }

  /** Looks among the others only when it must: finding them takes time. */
  Optional<SubCommand> find(String name) {
    return named(own, name).or(() -> named(others(), name));
  }

  List<SubCommand> list() {
    List<SubCommand> list = new ArrayList<>(own);
    list.addAll(others());
    return List.copyOf(list);
  }

  private static Optional<SubCommand> named(List<SubCommand> some, String name) {
    return some.stream().filter(command -> command.name().equals(name)).findFirst();
  }

  private static List<SubCommand> others() {
    return ServiceLoader.load(SubCommand.class).stream()
        .<SubCommand>map(ServiceLoader.Provider::get)
        .toList();
  }
}
