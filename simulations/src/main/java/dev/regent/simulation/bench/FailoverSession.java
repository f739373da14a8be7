package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.PeerPackages;
import dev.regent.simulation.bench.contender.ProgramVersions;
import dev.regent.simulation.bench.report.FaultUnderLoad;
import dev.regent.simulation.bench.report.MarkdownReport;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.bench.run.Benchmark;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.Screen;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** One invocation of {@code regent bench failover}, with its results so far. */
final class FailoverSession {
  private final BenchPlan plan;
  private final BenchPlace place;
  private final LabSetup site;
  private final Screen screen;
  private Report report;

  FailoverSession(CommandWords words, Terminal terminal) throws CommandWords.Wrong, IOException {
    this.plan = BenchPlan.of(words);
    this.place = BenchPlace.of(words, terminal, "failover");
    this.screen = place.screen();
    this.site = place.site();
    PeerPackages.provide(plan.products(), screen::say);
    PostgresBinaries programs = new PostgresInstallation(screen::say).find();
    Report now =
        new Report(
            BenchMachine.facts(),
            ProgramVersions.of(plan.products(), programs.directory()),
            settings(),
            List.of(),
            List.of());
    boolean goesOn = words.has("--continue") && Files.exists(place.json());
    this.report = goesOn ? Report.continued(place.json(), now) : now;
  }

  private SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    for (ComparedSystem entry : plan.entries()) {
      settings.put(entry.label(), ProgramVersions.settings(entry));
    }
    settings.put("all servers", ProgramVersions.servers());
    return settings;
  }

  int run() throws IOException {
    for (int run = report.floorMs().size(); run < plan.runs(); run++) {
      long floor = LabHosts.with(site, PromotionBaseline::millis);
      screen.say("floor: PostgreSQL alone promotes a standby in %d ms".formatted(floor));
      report = report.withFloor(floor);
    }
    new Benchmark(site, this::isWanted, this::heard)
        .run(plan.entries(), plan.strikes(), plan.runs());
    screen.print(MarkdownReport.of(report, place.name()));
    return report.isRegentWell() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private boolean isWanted(ComparedSystem entry, FaultUnderLoad strike, int run) {
    return !report.has(entry.label(), strike, run);
  }

  private void heard(RunOutcome outcome) {
    screen.say(MarkdownReport.line(outcome));
    report = report.with(outcome);
    place.keep(report);
  }
}
