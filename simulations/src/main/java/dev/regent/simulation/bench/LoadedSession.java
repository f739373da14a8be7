package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.contender.ProgramVersions;
import dev.regent.simulation.bench.loaded.LoadedFault;
import dev.regent.simulation.bench.loaded.LoadedPage;
import dev.regent.simulation.bench.loaded.LoadedPlan;
import dev.regent.simulation.bench.loaded.LoadedRound;
import dev.regent.simulation.bench.report.JsonReport;
import dev.regent.simulation.bench.run.LoadedSeries;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/** {@code regent bench loaded}: one series of faults under full load for each system. */
final class LoadedSession {
  private static final String POSTGRESQL = "postgresql";

  private final BenchPlace place;
  private final List<Product> products;
  private LoadedPage page;

  LoadedSession(CommandWords words, Terminal terminal) throws CommandWords.Wrong, IOException {
    LoadedPlan plan =
        new LoadedPlan(
            (int) words.between("--scale", LoadedPlan.SCALE, 1, 20_000),
            (int) words.between("--seconds", LoadedPlan.SECONDS, 1, 3600),
            (int) words.between("--runs", 5, 1, 100),
            BenchPlan.some(words, "--only", List.of(LoadedFault.values()), LoadedFault::id));
    this.products =
        BenchPlan.some(words, "--systems", List.of(Product.REGENT, Product.PATRONI), Product::id);
    this.place = BenchPlace.of(words, terminal, "loaded");
    if (words.has("--postgresql")) {
      System.setProperty(
          "regent.postgresql", Long.toString(words.between("--postgresql", 0, 13, 19)));
    }
    this.page = new LoadedPage(BenchMachine.facts(), versions(), plan, List.of());
    if (words.has("--continue") && Files.exists(place.json())) {
      keepOthers(JsonReport.read(place.json(), LoadedPage.class));
    }
  }

  private SortedMap<String, String> versions() {
    return products.contains(Product.PATRONI)
        ? PageSession.providePatroni(place)
        : ProgramVersions.of(
            products, new PostgresInstallation(place.screen()::say).find().directory());
  }

  private void keepOthers(LoadedPage saved) throws CommandWords.Wrong {
    if (!saved.plan().equals(page.plan())
        || !Objects.equals(saved.versions().get(POSTGRESQL), page.versions().get(POSTGRESQL))) {
      throw new CommandWords.Wrong(
          "%s comes from other options or another PostgreSQL; use the same, or omit --continue"
              .formatted(place.json()));
    }
    saved.versions().forEach((name, text) -> page.versions().putIfAbsent(name, text));
    page =
        page.with(saved.rounds().stream().filter(it -> !products.contains(it.system())).toList());
  }

  int run() throws IOException {
    for (Product product : products) {
      LoadedSeries.run(place.site(), product, page.plan(), this::record);
    }
    place.screen().say("wrote " + place.out().resolve("loaded.md"));
    boolean isWell = page.rounds().stream().allMatch(round -> round.problems().isEmpty());
    return isWell ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private void record(LoadedRound round) {
    place.screen().say(round.line());
    page = page.with(List.of(round));
    place.keep(JsonReport.of(page), page.markdown());
  }
}
