package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.LocalServers;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.tool.disaster.Survivor;
import dev.regent.agent.tool.setup.MachineService;
import dev.regent.controller.journal.JournalRefused;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** {@code regent recover}: continues on one data node after a majority is permanently lost. */
public final class RecoverCommand extends ParsedCommand {
  private static final Option GONE =
      Option.value(
          "--gone",
          "NODES",
          "Confirm that these nodes are off and will stay off. Name all other nodes, separated by"
              + " commas.");
  private static final Option ACCEPT =
      Option.flag(
          "--accept-data-loss",
          "Accept that transactions which only those nodes had are lost. The history records your"
              + " name.");
  private static final Syntax SYNTAX =
      new Syntax(
              "recover",
              """
              Make this data node the primary of a cluster of one, after a majority of the voters
              is permanently lost. Run the command as root on the surviving node. Without options,
              it only reports what may be lost. The settings, pg_hba.conf rules and history are
              kept, and the other nodes are refused if they return.

              The command exits with 1 if it has not recovered the cluster. You can run it again
              after an interruption.
              """,
              List.of(GONE, ACCEPT, CommonOptions.DATABASE, NodeCommand.CONFIG))
          .withExamples("regent recover", "regent recover --gone a,w --accept-data-loss");

  private final MachineService service;

  public RecoverCommand(MachineService service) {
    super(SYNTAX, "Continue on one node after a majority is permanently lost");
    this.service = service;
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    return switch (LocalServers.of(arguments, terminal)) {
      case LocalServers.Found.Bad(String message) -> usageError(message, terminal);
      case LocalServers.Found.Good(LocalServer server) -> run(server, arguments, terminal);
    };
  }

  private int run(LocalServer server, Arguments arguments, Terminal terminal) {
    Path file = NodeCommand.configuration(arguments, terminal).orElseThrow();
    // The systemd unit runs only the node of the default configuration.
    boolean isService = file.equals(Path.of(CommonOptions.USUAL));
    try {
      Survivor survivor = Survivor.of(server);
      if (survivor.isOnlyVoter()) {
        terminal.out().printf("%s is already the only voter.%n", survivor.name());
      } else {
        survivor.requireFit();
        survivor.possibleLoss().forEach(terminal.out()::println);
        requireConfirmation(survivor, arguments);
        if (isService) {
          service.stop();
        }
        survivor.recover(terminal.person());
        terminal.out().printf("%s is now the only node of the cluster.%n", survivor.name());
      }
      int code = reportStart(isService && service.start(), file, terminal);
      advise(survivor, terminal);
      return code;
    } catch (Refused | JournalRefused refused) {
      terminal.err().println("regent recover: nothing was changed: " + refused.getMessage());
      return ExitCodes.FAILED;
    } catch (IOException failed) {
      terminal.err().println("regent recover: " + Failure.describe(failed));
      return ExitCodes.FAILED;
    }
  }

  private static void requireConfirmation(Survivor survivor, Arguments arguments) throws Refused {
    List<String> others = survivor.others().stream().map(NodeId::name).sorted().toList();
    List<String> named =
        arguments.value(GONE.name()).stream()
            .flatMap(names -> Stream.of(names.split(",", -1)))
            .map(String::strip)
            .sorted()
            .toList();
    if (!named.equals(others) || !arguments.has(ACCEPT.name())) {
      throw new Refused(
          ("if any lost machine can come back, start it instead. Otherwise make sure that all"
                  + " other nodes stay off, and confirm that with %s %s %s")
              .formatted(GONE.name(), String.join(",", others), ACCEPT.name()));
    }
  }

  private static int reportStart(boolean started, Path file, Terminal terminal) {
    if (!started) {
      terminal.out().printf("Start its daemon if it is stopped: regent node --config %s%n", file);
      return ExitCodes.OK;
    }
    return FirstPrimary.await(file, "", terminal);
  }

  private static void advise(Survivor survivor, Terminal terminal) {
    if (survivor.state().wantedMode() == ProtectionMode.PROTECTION) {
      terminal
          .out()
          .println(
              "In protection mode, commits wait until there is a standby. To write before that,"
                  + " run regent set-mode --mode availability.");
    }
    terminal
        .out()
        .print(
            """
            The cluster cannot survive another failure until you add two nodes:
              regent invite --vote      for a new standby
              regent invite --witness   for a new witness
            For an unsecured cluster, see docs/operations/disaster-recovery.md.
            """);
  }
}
