package dev.regent.agent.cli;

import dev.regent.agent.setup.InvitingMachine;
import dev.regent.agent.setup.JoinToken;
import dev.regent.agent.setup.SetupRefused;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.NodeRole;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code regent invite}: one more machine joins a secured cell that runs. */
final class InviteCommand extends Asking {
  private static final Duration HELLO = Duration.ofMinutes(2);
  private static final Option WITNESS =
      Option.flag("--witness", "the new machine has no PostgreSQL, and votes");
  private static final Option VOTE = Option.flag("--vote", "the new standby votes, too");

  InviteCommand() {
    super(
        new Syntax(
            "invite",
            """
            Takes one more machine into a secured cell that runs: a standby, or a witness. Says what
            to do there, and which file to copy to the other nodes. Run it on a data node.\
            """,
            Shared.with(WITNESS, VOTE)),
        "takes one more machine into the cell");
  }

  @Override
  String problem(Arguments arguments) {
    return arguments.has(WITNESS.name()) && arguments.has(VOTE.name())
        ? "a witness always votes; leave %s out".formatted(VOTE.name())
        : "";
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    Terminal terminal = request.terminal();
    Optional<Path> file = NodeCommand.configuration(request.arguments(), terminal);
    if (file.isEmpty()) {
      return usageError(NodeCommand.NO_CONFIGURATION, terminal);
    }
    Path node = file.get().toAbsolutePath();
    return switch (ConfigLoader.load(node)) {
      case LoadResult.Invalid invalid -> usageError(Shared.invalid(file.get(), invalid), terminal);
      case LoadResult.Loaded settings ->
          invite(
              request,
              new InvitingMachine(
                  node, settings, new DatabaseName(database.name()), terminal.out()::println));
    };
  }

  private int invite(Request request, InvitingMachine machine) {
    Terminal terminal = request.terminal();
    boolean isWitness = request.arguments().has(WITNESS.name());
    try {
      NodeId name =
          machine.invite(
              isWitness ? NodeRole.WITNESS : NodeRole.DATA,
              token -> show(machine.address(), token, terminal));
      return awaitHello(request, machine.database(), name)
          ? add(request, machine.database(), name)
          : failed(
              "%s does not start; see its log, then: regent add-node --node %s", name, terminal);
    } catch (AccessDeniedException denied) {
      terminal
          .err()
          .printf("regent invite: no right to use %s; run it as root%n", denied.getFile());
      return ExitCodes.FAILED;
    } catch (SetupRefused | IOException refused) {
      terminal.err().println("regent invite: " + Failure.describe(refused));
      return ExitCodes.FAILED;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return ExitCodes.FAILED;
    }
  }

  private static int failed(String text, NodeId name, Terminal terminal) {
    terminal.err().printf("regent invite: " + text + "%n", name, name);
    return ExitCodes.FAILED;
  }

  private static void show(String address, JoinToken token, Terminal terminal) {
    boolean data = token.role() == NodeRole.DATA;
    terminal
        .out()
        .printf(
            "On the new %s:%n  regent setup --join %s%nand paste%n  %s%n%s%n",
            data ? "machine with PostgreSQL" : "witness",
            address,
            token.text(),
            data ? "Whoever has that gets the whole database. Waiting." : "Waiting.");
    terminal.out().flush();
  }

  /** A daemon takes some seconds to start, and to be heard. */
  private static boolean awaitHello(Request request, DatabaseName database, NodeId name)
      throws InterruptedException {
    String path = "%s/%s/add-node".formatted(Nodes.BASE, database);
    String question = new JsonText().text("node", name.name()).flag("dryRun", true).end();
    long end = System.nanoTime() + HELLO.toNanos();
    while (System.nanoTime() < end) {
      if (request.nodes().command(path, question) instanceof NodeReply.Answered answered
          && answered.code() == 200) {
        return true;
      }
      Thread.sleep(500);
    }
    return false;
  }

  private static int add(Request request, DatabaseName database, NodeId name) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "--node", name.name(), Shared.DATABASE.name(), database.name(), "--timeout=60m"));
    if (request.arguments().has(VOTE.name())) {
      words.add(VOTE.name());
    }
    request
        .arguments()
        .value(Shared.CONFIG.name())
        .ifPresent(file -> words.addAll(List.of(Shared.CONFIG.name(), file)));
    return SubCommands.all().find("add-node").orElseThrow().run(words, request.terminal());
  }
}
