package dev.regent.simulation.bench;

import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.report.MarkdownReport;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.bench.report.ReportPicture;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.Screen;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where a benchmark runs, and where its results go.
 *
 * @param name the base name of the result files
 */
record BenchPlace(LabSetup site, Screen screen, Path out, Path json, String name) {

  /** The name is restricted because it becomes part of paths and links. */
  private static final String NAMES = "[a-z][a-z0-9-]{0,39}";

  /**
   * Reads the command line's options.
   *
   * @param otherwise the default name
   */
  static BenchPlace of(CommandWords words, Terminal terminal, String otherwise)
      throws CommandWords.Wrong {
    String name = words.text("--name").orElse(otherwise);
    if (!name.matches(NAMES)) {
      throw new CommandWords.Wrong("--name is a word as under-load, got: " + name);
    }
    Screen screen = new Screen(terminal);
    Path base = terminal.directory().toAbsolutePath().normalize();
    Path out = base.resolve(words.text("--out").orElse("docs/benchmarks"));
    Path json = words.text("--json").map(base::resolve).orElse(out.resolve(name + ".json"));
    return new BenchPlace(LabSetup.of(words, terminal, screen, "bench"), screen, out, json, name);
  }

  /** Writes a failover report with its tables and its picture, replacing the earlier files. */
  void keep(Report report) {
    keep(report.json(), MarkdownReport.of(report, name));
    try {
      Files.writeString(out.resolve(name + ".svg"), ReportPicture.of(report));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Writes the results and their tables, replacing the earlier files. */
  void keep(String results, String tables) {
    try {
      Files.createDirectories(out);
      Files.writeString(json, results);
      Files.writeString(out.resolve(name + ".md"), tables);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
