package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommands;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.NodeReply;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.process.Failure;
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

/** {@code regent invite}: one more machine joins a running secured cluster. */
public final class InviteCommand extends DatabaseCommand {
  private static final Duration HELLO = Duration.ofMinutes(2);
  private static final Option WITNESS =
      Option.flag("--witness", "Add a witness, which votes and runs no PostgreSQL.");
  private static final Option VOTE = Option.flag("--vote", "Make the new standby a voter.");

  public InviteCommand() {
    super(
        new Syntax(
                "invite",
                """
                Add a machine to a running secured cluster as a standby or a witness. Run the
                command on a data node. It prints the command to run on the new machine, and names
                the file to copy to the other nodes. With --pooler, it invites an application
                machine instead, which gets a local PgBouncer, no vote and no data.

                The command exits with 1 if the machine was not added, and reports which steps
                remain.
                """,
                CommonOptions.with(
                    WITNESS,
                    VOTE,
                    ApplicationMachines.POOLER,
                    ApplicationMachines.NAME,
                    ApplicationMachines.ROLES))
            .withExamples(
                "regent invite --witness", "regent invite --pooler --name web1 --roles app"),
        "Add a new machine to a secured cluster");
  }

  @Override
  protected String problem(Arguments arguments) {
    boolean isNode = arguments.has(WITNESS.name()) || arguments.has(VOTE.name());
    if (isNode && arguments.has(ApplicationMachines.POOLER.name())) {
      return "an application machine is no node; omit --witness and --vote";
    }
    return arguments.has(WITNESS.name()) && arguments.has(VOTE.name())
        ? "a witness always votes; omit %s".formatted(VOTE.name())
        : ApplicationMachines.problem(arguments);
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    if (request.arguments().has(ApplicationMachines.POOLER.name())) {
      return ApplicationMachines.invite(request, database);
    }
    Terminal terminal = request.terminal();
    Optional<Path> file = NodeCommand.configuration(request.arguments(), terminal);
    if (file.isEmpty()) {
      return usageError(NodeCommand.NO_CONFIGURATION, terminal);
    }
    Path node = file.get().toAbsolutePath();
    return switch (ConfigLoader.load(node)) {
      case LoadResult.Invalid invalid ->
          usageError(CommonOptions.invalid(file.get(), invalid), terminal);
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
              "node %s has not connected; check its log, then run regent add-node --node %s",
              name, terminal);
    } catch (AccessDeniedException denied) {
      terminal
          .err()
          .printf(
              "regent invite: permission denied for %s; run the command as root%n",
              denied.getFile());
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
            "On the new %s, run:%n  regent setup --join %s%nand paste this join token:%n  %s%n%s%n",
            data ? "data node" : "witness",
            address,
            token.text(),
            data
                ? "Keep the token secret: it grants access to all data. Waiting for the machine."
                : "Waiting for the machine.");
    terminal.out().flush();
  }

  /** Waits until the new daemon has started and the coordinator has heard from it. */
  private static boolean awaitHello(Request request, DatabaseName database, NodeId name)
      throws InterruptedException {
    String path = "%s/%s/add-node".formatted(ClusterClient.BASE, database);
    String question = new JsonBuilder().text("node", name.name()).flag("dryRun", true).end();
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
                "--node",
                name.name(),
                CommonOptions.DATABASE.name(),
                database.name(),
                "--timeout=60m"));
    if (request.arguments().has(VOTE.name())) {
      words.add(VOTE.name());
    }
    request
        .arguments()
        .value(CommonOptions.CONFIG.name())
        .ifPresent(file -> words.addAll(List.of(CommonOptions.CONFIG.name(), file)));
    return SubCommands.all().find("add-node").orElseThrow().run(words, request.terminal());
  }
}
