package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.command.CommandWords;
import java.nio.file.Path;
import java.util.List;

/** Joins the results of several invocations of {@code bench failover} into one report. */
final class JoinSession {
  private final BenchPlace place;
  private final List<Path> files;

  JoinSession(CommandWords words, Terminal terminal) throws CommandWords.Wrong {
    this.place = BenchPlace.of(words, terminal, "failover");
    this.files = words.plain().stream().map(terminal.directory()::resolve).toList();
    if (files.isEmpty()) {
      throw new CommandWords.Wrong("say the files that regent bench failover wrote");
    }
  }

  int run() {
    place.keep(Report.joined(files));
    return ExitCodes.OK;
  }
}
