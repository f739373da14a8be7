package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.PlainPair;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.contender.RegentCluster;
import dev.regent.simulation.bench.contender.Replicated;
import dev.regent.simulation.bench.report.JsonReport;
import dev.regent.simulation.bench.speed.Column;
import dev.regent.simulation.bench.speed.SpeedPage;
import dev.regent.simulation.bench.speed.SpeedRun;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.UnpackedPackage;
import dev.regent.simulation.harness.hosts.Installation;
import dev.regent.simulation.harness.hosts.LabHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * {@code regent bench speed}: one run that compares two releases of Regent, given as Debian
 * packages, with Patroni and plain PostgreSQL.
 */
final class SpeedSession {
  private final BenchPlace place;
  private final int runs;
  private final Path current;
  private final Path previous;

  SpeedSession(CommandWords words, Terminal terminal) throws CommandWords.Wrong {
    if (words.plain().size() != 2) {
      throw new CommandWords.Wrong(
          "regent bench speed needs the Debian packages of two releases, the newer one first");
    }
    this.current = Installation.existing(words.plain().getFirst(), terminal.directory());
    this.previous = Installation.existing(words.plain().getLast(), terminal.directory());
    this.runs = (int) words.between("--runs", 7, 1, 100);
    this.place = BenchPlace.of(words, terminal, "speed");
  }

  int run() throws IOException {
    SortedMap<String, String> versions = PageSession.providePatroni(place);
    // PostgreSQL's user must be able to read the commit library in each package.
    Path unpacked =
        Files.createTempDirectory(
            Path.of("/var/tmp"),
            "regent-bench",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    try {
      UnpackedPackage newer = UnpackedPackage.of(current, unpacked.resolve("current"));
      UnpackedPackage older = UnpackedPackage.of(previous, unpacked.resolve("previous"));
      versions.put("regent", newer.version());
      versions.put("previous", older.version());
      SpeedPage page = new SpeedPage(BenchMachine.facts(), versions, new TreeMap<>());
      measure(page, Column.CURRENT, hosts -> regent(hosts, newer));
      measure(page, Column.PREVIOUS, hosts -> regent(hosts, older));
      measure(page, Column.PLAIN, PlainPair::new);
      measure(
          page,
          Column.PATRONI,
          new ComparedSystem(Product.PATRONI, Level.DEFAULT, Replicated.SYNC)::on);
    } finally {
      ClusterFiles.deleteTree(unpacked);
    }
    place.screen().say("wrote " + place.out().resolve("speed.md"));
    return ExitCodes.OK;
  }

  private static Contender regent(LabHosts hosts, UnpackedPackage release) {
    return new RegentCluster(
        hosts,
        new ComparedSystem(Product.REGENT, Level.DEFAULT, Replicated.SYNC),
        Optional.of(release));
  }

  private void measure(SpeedPage page, Column column, Function<LabHosts, Contender> factory)
      throws IOException {
    place.screen().say("measuring: " + column.name().toLowerCase(Locale.ROOT));
    LabHosts.with(
        place.site(),
        hosts -> {
          Contender system = factory.apply(hosts);
          hosts.endFirst(system::close);
          system.start();
          new SpeedRun(
                  hosts,
                  system,
                  (figure, value) -> {
                    page.add(figure, column, value);
                    place.keep(JsonReport.of(page), page.markdown());
                  })
              .run(column, runs);
          return page;
        });
  }
}
