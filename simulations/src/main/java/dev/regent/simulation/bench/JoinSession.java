package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.command.CommandWords;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Makes one report of what several calls of {@code bench failover} measured. */
final class JoinSession {
  static final Map<String, Boolean> OPTIONS =
      Map.of("--json", true, "--out", true, "--name", true, "--id", true);

  private final Desk desk;
  private final List<Path> files;

  JoinSession(CommandWords words, Terminal terminal) throws CommandWords.Wrong {
    this.desk = Desk.of(words, terminal, "failover");
    this.files = words.plain().stream().skip(1).map(terminal.directory()::resolve).toList();
    if (files.isEmpty()) {
      throw new CommandWords.Wrong("say the files that regent bench failover wrote");
    }
  }

  int run() {
    desk.keep(Report.joined(files));
    return ExitCodes.OK;
  }
}
