package dev.regent.agent.cli.command.migrate;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.tool.importer.KeyMapping;
import dev.regent.agent.tool.importer.PatroniImport;
import dev.regent.agent.tool.importer.Unreadable;
import dev.regent.config.load.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** {@code regent import FILE...}: converts Patroni's configuration to Regent's. */
public final class ImportCommand extends ParsedCommand {
  private static final Option OUT =
      Option.value(
          "--out",
          "DIR",
          "Write the new files to this directory. Existing files are not changed. Required.");
  private static final Option WITNESS =
      Option.values(
          "--witness",
          "NAME=HOST",
          "Add a witness, which only votes. Repeat the option for several witnesses.");
  private static final Syntax SYNTAX =
      new Syntax(
              "import",
              """
              Read the patroni.yml of every member, write the cluster's configuration and a file
              for each node, and report how each key was handled.
              """,
              List.of(OUT, WITNESS),
              "FILE...")
          .withExamples("regent import db1.yml db2.yml --witness w=10.0.0.3 --out new");

  public ImportCommand() {
    super(SYNTAX, "Convert Patroni's configuration to Regent's");
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    List<Path> files =
        arguments.all(Syntax.OPERANDS).stream().map(terminal.directory()::resolve).toList();
    return files.isEmpty() || !arguments.has(OUT.name())
        ? usageError("name the members' files, and --out DIR: import FILE... --out DIR", terminal)
        : run(files, arguments, terminal);
  }

  private static int run(List<Path> files, Arguments arguments, Terminal terminal) {
    try {
      PatroniImport found = PatroniImport.of(files, arguments.all(WITNESS.name()));
      Path directory = terminal.directory().resolve(arguments.value(OUT.name()).orElseThrow());
      List<Path> written = found.write(directory);
      Table table = Table.withoutHeader();
      for (KeyMapping fate : found.fates()) {
        table.row(fate.kind().name().toLowerCase(Locale.ROOT), fate.path(), fate.text());
      }
      terminal.out().print(table.text(false));
      written.forEach(file -> terminal.out().println("wrote " + file));
      terminal
          .out()
          .println(
              "Changes made with patronictl edit-config are not in these files. Compare them with"
                  + " patronictl show-config.\nWhen each machine has its files, run regent security"
                  + " enable on a data node.");
      return ExitCodes.OK;
    } catch (IOException failed) {
      terminal.err().println("regent import: cannot write to --out: " + TextFile.reason(failed));
      return ExitCodes.FAILED;
    } catch (Unreadable failed) {
      terminal.err().println("regent import: " + failed.getMessage());
      return ExitCodes.FAILED;
    }
  }
}
