package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.change.RestartCommand;
import dev.regent.agent.cli.command.settings.SettingsCommands;
import dev.regent.agent.cli.command.settings.SuggestSettings;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.tool.setup.HugePages;
import dev.regent.agent.tool.setup.MachineService;
import dev.regent.agent.tool.setup.SetupFiles;
import dev.regent.agent.tool.sizing.Suggestion;
import dev.regent.config.settings.NodeRole;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** Starts a node whose files {@code regent setup} has written. Methods return the exit code. */
record FirstStart(MachineService service, SetupFiles files, Terminal terminal) {
  static final Option WITNESS_WAL =
      Option.flag("--witness-wal", "Let the witness keep WAL. This is the default.");

  /**
   * Starts the daemon of the first machine. It then applies the PostgreSQL settings that {@code
   * regent settings suggest} proposes, unless the cluster was restored from a backup. If the
   * operator asked for the pooler, it also enables that.
   */
  int startFirst(
      Optional<FirstPooler> pooler, Arguments arguments, Optional<FirstApplication> application)
      throws IOException {
    int code = start(NodeRole.DATA);
    if (code != ExitCodes.OK) {
      return code;
    }
    if (!arguments.has(FromBackup.FLAG.name())) {
      applySuggestions();
      application.ifPresent(_ -> preloadStatistics());
    }
    code = pooler.map(one -> one.enable(service.hasSystemd(), files.node(), terminal)).orElse(code);
    return code == ExitCodes.OK && application.isPresent()
        ? application.get().create(files.node(), terminal)
        : code;
  }

  /**
   * Loads pg_stat_statements before the application arrives, because that needs a restart. The
   * nodes refuse the setting unless all of them have the library, and the setup then does without.
   */
  private void preloadStatistics() {
    PrintStream none = new PrintStream(OutputStream.nullOutputStream());
    Terminal quiet =
        new Terminal(
            none, none, false, terminal.environment(), terminal.directory(), terminal.nanoTime());
    String config = "--config=" + files.node();
    if (SettingsCommands.parameters()
            .run(List.of("set", Suggestion.PRELOAD + "=" + Suggestion.STATEMENTS, config), quiet)
        == ExitCodes.OK) {
      terminal.out().println("Restarting PostgreSQL to load pg_stat_statements.");
      var _ = new RestartCommand().run(List.of("--pending", config), terminal.printingTo(none));
    }
  }

  /**
   * Starts the daemon and waits for the first primary. On a machine without systemd, it only prints
   * how to start the daemon.
   */
  int start(NodeRole role) throws IOException {
    if (!startService(role)) {
      terminal
          .out()
          .printf(
              "Set up. This machine has no systemd, so run this"
                  + " command under a supervisor that restarts it:%n"
                  + "  regent node --config %s%n",
              files.node());
      return ExitCodes.OK;
    }
    return FirstPrimary.await(
        files.node(),
        " Check the cluster with regent status, and admit clients with regent hba "
            + "edit.\nTo open the live page, run regent ui.",
        terminal);
  }

  /** Starts the daemon now and at each boot. Returns false if the machine has no systemd. */
  boolean startService(NodeRole role) throws IOException {
    if (role == NodeRole.DATA && service.hasSystemd() && new HugePages(service.root()).allow()) {
      terminal.out().println("PostgreSQL may now use huge pages; see /" + HugePages.FILE + ".");
    }
    return service.start();
  }

  /**
   * Applies the suggested PostgreSQL settings. It first waits for the standby, which can check
   * settings only once it has its data directory. The cluster works without these settings, so a
   * failure does not fail the setup.
   */
  void applySuggestions() {
    boolean isApplied =
        service.hasSystemd()
            && FirstPrimary.awaitStandby(files.node(), terminal)
            && new SuggestSettings()
                    .run(
                        List.of("--apply", "--config=" + files.node()),
                        terminal.printingTo(new PrintStream(OutputStream.nullOutputStream())))
                == ExitCodes.OK;
    terminal
        .out()
        .println(
            isApplied
                ? "PostgreSQL's settings fit these machines; regent settings suggest "
                    + "gives the reasons."
                : "To fit PostgreSQL's settings to these machines, run regent settings "
                    + "suggest --apply.");
  }
}
