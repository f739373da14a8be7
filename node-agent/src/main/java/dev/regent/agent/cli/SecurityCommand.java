package dev.regent.agent.cli;

import dev.regent.agent.setup.MachineService;
import dev.regent.agent.setup.Securing;
import dev.regent.agent.setup.SetupRefused;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.CellSettings;
import dev.regent.config.settings.LocalSettings;
import dev.regent.controller.tls.Authority;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** {@code regent security}: an open cell becomes a secured one; and the cell's authority. */
final class SecurityCommand extends ParsedCommand {
  private static final Option JOIN =
      Option.value("--join", "HOST", "the data node on which regent security enable waits");
  private static final Option CREATE =
      Option.flag("--create", "authority: makes one if this machine has none");

  private final Answers answers;

  SecurityCommand(Answers answers) {
    super(
        new Syntax(
            "security",
            """
            enable: secures an open cell while PostgreSQL serves. Begin on a data node, which says
            what to do on the others. Role changes pause while the daemons restart.
            authority: prints the certificate by which clients can verify the data nodes.\
            """,
            List.of(JOIN, SetupCommand.TOKEN, CREATE, NodeCommand.CONFIG),
            "enable|authority"),
        "secures a cell that runs");
    this.answers = answers;
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    String word = String.join(" ", arguments.all(Syntax.OPERANDS));
    if (!word.matches("enable|authority")) {
      return usageError("say enable or authority", terminal);
    }
    try {
      Path file =
          NodeCommand.configuration(arguments, terminal)
              .orElseThrow(() -> new Answers.Missing(NodeCommand.NO_CONFIGURATION))
              .toAbsolutePath();
      switch (ConfigLoader.load(file)) {
        case LoadResult.Invalid invalid -> throw new Answers.Missing(Shared.invalid(file, invalid));
        case LoadResult.Loaded settings when word.equals("enable") ->
            enable(new Securing(file, settings, terminal.out()::println), arguments, terminal);
        case LoadResult.Loaded settings -> authority(settings.local(), arguments, terminal);
      }
      return ExitCodes.OK;
    } catch (Answers.Missing missing) {
      return usageError(String.valueOf(missing.getMessage()), terminal);
    } catch (SetupRefused | IOException refused) {
      String hint = refused instanceof AccessDeniedException ? "; run the command as root" : "";
      terminal.err().println("regent security: " + Failure.describe(refused) + hint);
      return ExitCodes.FAILED;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return ExitCodes.FAILED;
    }
  }

  private static void authority(LocalSettings local, Arguments arguments, Terminal terminal)
      throws IOException {
    Path secrets = Path.of(local.secrets().directory());
    if (local.postgres().isEmpty()) {
      throw new IOException("a witness must not have the authority; ask a data node");
    }
    if (arguments.has(CREATE.name()) && !Files.exists(secrets.resolve(Authority.FILE))) {
      Authority.make(Files.createDirectories(secrets)).write(secrets);
    }
    terminal.out().print(Authority.read(secrets).certificate());
  }

  private void enable(Securing securing, Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, InterruptedException, Answers.Missing {
    Optional<String> first = arguments.value(JOIN.name());
    if (first.isPresent()) {
      securing.join(first.get(), SetupCommand.token(first.get(), answers, arguments, terminal));
      restart(arguments, terminal);
      return;
    }
    CellSettings cell = securing.settings().cell();
    String host = cell.node(securing.settings().local().self()).orElseThrow().host();
    CellPause pause = new CellPause(securing.node(), cell, terminal);
    terminal.out().println("Whoever has the token of a data node gets the whole database.");
    try {
      securing.lead(
          (node, token) ->
              terminal
                  .out()
                  .printf(
                      "On %s:%n  regent security enable --join %s%nand paste%n  %s%n%n",
                      node, host, token.text()),
          pause);
    } catch (SetupRefused | IOException failed) {
      pause.end();
      throw failed;
    }
    restart(arguments, terminal);
    pause.end();
    terminal
        .out()
        .println(
            "Secured. Replication does not insist on TLS yet: postgres-tls in docs/security.md");
  }

  /** The machine's service is the node of the usual file only. */
  private static void restart(Arguments arguments, Terminal terminal) throws IOException {
    boolean isDone =
        !arguments.has(NodeCommand.CONFIG.name()) && new MachineService(Path.of("/")).restart();
    terminal.out().println(isDone ? "the daemon is restarted" : "Restart this node's daemon now.");
  }
}
