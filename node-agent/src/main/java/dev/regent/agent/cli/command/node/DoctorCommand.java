package dev.regent.agent.cli.command.node;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Colour;
import dev.regent.agent.cli.terminal.Styled;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import dev.regent.agent.tool.doctor.Diagnosis;
import dev.regent.agent.tool.doctor.Doctor;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code regent doctor}: checks that this machine can run its node. */
public final class DoctorCommand extends ParsedCommand {
  private static final Syntax SYNTAX =
      new Syntax(
              "doctor",
              """
              Check PostgreSQL, permissions, disks, ports, the kernel, the clock, the watchdog,
              the VIP, the machine ID and the connections to the other nodes. The command
              changes nothing and is safe to run beside the daemon. Each line that is not "ok"
              says what to do.

              The command exits with 1 if a line is "BAD", which means that the node cannot
              start or cannot do its job.
              """,
              List.of(NodeCommand.CONFIG, CommonOptions.JSON, CommonOptions.YAML))
          .withExamples("regent doctor");

  public DoctorCommand() {
    super(SYNTAX, "Check that this machine can run its node");
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    Optional<Path> file = NodeCommand.configuration(arguments, terminal);
    if (file.isEmpty()) {
      return usageError(NodeCommand.NO_CONFIGURATION, terminal);
    }
    return switch (ConfigLoader.load(file.get().toAbsolutePath())) {
      case LoadResult.Invalid invalid ->
          usageError(CommonOptions.invalid(file.get(), invalid), terminal);
      case LoadResult.Loaded loaded ->
          print(new Doctor(loaded, Path.of("/")).examine(), arguments, terminal);
    };
  }

  private static int print(List<Diagnosis> findings, Arguments arguments, Terminal terminal) {
    boolean good = findings.stream().noneMatch(one -> one.level() == Diagnosis.Level.BAD);
    if (arguments.has(CommonOptions.JSON.name())) {
      terminal.printJson(json(findings, good));
    } else {
      terminal.print(text(findings));
    }
    return good ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private static Text text(List<Diagnosis> findings) {
    Table table = Table.withoutHeader();
    for (Diagnosis finding : findings) {
      table.row(
          List.of(
              new Styled(word(finding.level()), ink(finding.level())),
              Styled.plain(finding.about()),
              Styled.plain(finding.text())));
    }
    return table.lines();
  }

  private static String json(List<Diagnosis> findings, boolean good) {
    List<String> objects =
        findings.stream()
            .map(finding ->
                new JsonBuilder()
                    .text("level", word(finding.level()).toLowerCase(Locale.ROOT))
                    .text("about", finding.about())
                    .text("text", finding.text())
                    .end())
            .toList();
    return new JsonBuilder().flag("good", good).objects("findings", objects).end();
  }

  private static String word(Diagnosis.Level level) {
    return switch (level) {
      case OK -> "ok";
      case LOOK -> "look";
      case BAD -> "BAD";
    };
  }

  private static Colour ink(Diagnosis.Level level) {
    return switch (level) {
      case OK -> Colour.GOOD;
      case LOOK -> Colour.WARN;
      case BAD -> Colour.BAD;
    };
  }
}
