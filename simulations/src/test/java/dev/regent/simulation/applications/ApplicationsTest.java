package dev.regent.simulation.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.service.pooler.PgBouncerProgram;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.hosts.CheckoutHosts;
import dev.regent.simulation.harness.hosts.Subnet;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real applications with their default settings, on every route that the manual offers, through
 * each fault of the primary. docs/internals/testing.md describes the properties and the report.
 */
@Tag("applications")
@ExtendWith(ArchivedClasses.class)
class ApplicationsTest extends OrderedSteps {
  private static final Path REPORT = ROOT.resolve("simulations/target/applications.md");

  private final Report report = new Report();
  private Installation installation;
  private Routes routes;

  @Override
  protected void start(Path directory) throws IOException {
    require("nft", "nftables");
    require("haproxy", "haproxy");
    PgBouncerProgram.problem().ifPresent(problem -> assumeTrue(false, problem));
    assumeTrue(
        Files.exists(Program.DRIVERS.resolve("conda/versions")),
        "these tests need the drivers; run .ci/client-drivers " + Program.DRIVERS);
    List<Route> chosenRoutes = chosen("regent.routes", Route.class);
    List<Stack> chosenStacks = chosen("regent.stacks", Stack.class);
    Files.deleteIfExists(REPORT);
    Subnet subnet = Boolean.getBoolean("regent.ipv6") ? Subnet.IPV6 : Subnet.IPV4;
    Site site = new Site(closeLater(CheckoutHosts.boot(Site.topology(subnet), directory)));
    site.prepare();
    installation = Installation.create(site);
    routes = new Routes(site, chosenRoutes);
    routes.setUp(chosenStacks);
  }

  /** Returns the constants that a property names, such as {@code cut-off}, and by default all. */
  private static <E extends Enum<E>> List<E> chosen(String property, Class<E> type) {
    List<E> all = List.of(type.getEnumConstants());
    List<String> known =
        all.stream().map(one -> one.name().toLowerCase(Locale.ROOT).replace('_', '-')).toList();
    List<String> names =
        List.of(System.getProperty(property, String.join(",", known)).split(",", -1));
    assertThat(names).as(property).isSubsetOf(known);
    return names.stream().map(name -> all.get(known.indexOf(name))).toList();
  }

  /**
   * A benchmark takes two routes at a time. With all of them, the logins after a promotion keep two
   * cores busy for seconds, and the figures would show that instead of Regent.
   */
  static Stream<Arguments> trials() {
    List<Route> routes = chosen("regent.routes", Route.class);
    int together = Integer.getInteger("regent.together", BENCHMARK ? 2 : routes.size());
    return Stream.generate(() -> chosen("regent.faults", Fault.class))
        .limit(Integer.getInteger("regent.runs", 1))
        .flatMap(List::stream)
        .flatMap(fault ->
            routes.stream()
                .gather(Gatherers.windowFixed(together))
                .map(group -> Arguments.of(fault, group)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rails", "flyway", "liquibase"})
  @Order(1)
  void migrationToolsWorkWithThePrintedString(String tool) throws SQLException {
    Site site = installation.site();
    String print = "regent connection-string --dbname app --user observer --driver " + tool;
    String url = site.hosts.run(Site.A, print).lines().toList().getLast();
    String program =
        tool.equals("rails")
            ? "ruby '%s/migrate.rb'".formatted(Program.SOURCES)
            : "'%s/bin/java' -cp '.:%s/java/*:%2$s/migrations/*' '%s/Migrate.java' %s"
                .formatted(System.getProperty("java.home"), Program.DRIVERS, Program.SOURCES, tool);

    site.hosts.run(Site.WEB, "%s '%s&password='$(<password)".formatted(program, url));

    assertThat(url).contains("6433");
    try (Sql sql = installation.observe(installation.awaitRedundant())) {
      assertThat(
              sql.value("SELECT count(*) FROM pg_tables WHERE tablename = 'by_%s'".formatted(tool)))
          .isEqualTo("1");
    }
  }

  @ParameterizedTest
  @MethodSource("trials")
  void applicationsRecover(Fault fault, List<Route> group) throws IOException, SQLException {
    NodeId primary = arrangeWorstCase();

    SortedMap<Application, Outcome> outcomes =
        new Trial(installation, fault, primary).run(routes.strings(group, primary));

    report.add(fault, outcomes);
    Files.writeString(REPORT, report.markdown());
    System.out.print(Report.table(outcomes));
    List<String> failures = new ArrayList<>();
    outcomes.forEach((application, outcome) -> {
      Target target = Target.of(application.route(), fault);
      target.violations(outcome).forEach(text -> failures.add(application + ": " + text));
      for (String delay : target.delays(outcome)) {
        System.out.printf(
            "Too slow: %s: %s; its errors: %s%n", application, delay, Set.copyOf(outcome.errors()));
        if (BENCHMARK) {
          failures.add(application + ": " + delay);
        }
      }
    });
    assertThat(failures).isEmpty();
  }

  /** Makes the holder of the pooler's address the primary, and returns it. */
  private NodeId arrangeWorstCase() {
    NodeId primary = installation.awaitRedundant();
    NodeId holder = routes.awaitAddressHolder().orElse(primary);
    if (!holder.equals(primary)) {
      installation.switchOver(holder);
      primary = installation.awaitRedundant();
      assertThat(primary).isEqualTo(holder);
    }
    routes.awaitBalancer();
    return primary;
  }
}
