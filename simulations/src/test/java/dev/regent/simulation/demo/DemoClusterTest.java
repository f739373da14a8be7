package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.linux.process.Processes;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.DrillResult;
import dev.regent.simulation.drill.Drills;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.drill.fault.Faults;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.cluster.NodeProcesses;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.PostgresInstallation;
import dev.regent.simulation.harness.postgres.Server;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests three real daemons with real PostgreSQL end to end, once for each kind of failure. */
@Tag("process")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DemoClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private LocalCluster cluster;
  private Drills drills;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    cluster = new LocalCluster(plan(directory), System.out::println);
    cluster.start(false);
    cluster.awaitReady();
    drills = new Drills(cluster, Drills.Audience.none());
  }

  static ClusterPlan plan(Path directory) throws IOException {
    DemoOptions options =
        new DemoOptions(
            DemoOptions.Mode.DRILL,
            "default",
            Optional.empty(),
            false,
            Optional.empty(),
            List.of(),
            1,
            "none",
            Optional.empty());
    var programs = new PostgresInstallation(System.out::println).find();
    ClusterDirectory place =
        ClusterDirectory.of(
            directory.resolve("demo"), DemoPlanner.NODES, programs, System.out::println);
    return new DemoPlanner(options, programs, System.out::println).plan(place);
  }

  /** Returns the demo's cluster in availability mode, which older releases gave to a new one. */
  static ClusterPlan availabilityPlan(Path directory) throws IOException {
    ClusterPlan plan = plan(directory);
    return new ClusterPlan(
        plan.place(),
        plan.programs(),
        ClusterPlan.Terms.usual(plan.terms().profile()),
        plan.vip(),
        plan.nodes(),
        plan.settings(),
        plan.clients(),
        plan.pgbouncers(),
        plan.secured(),
        plan.spares());
  }

  @AfterAll
  void endsAndLeavesNothingRunning() throws IOException {
    cluster.close();
    for (NodePlan node : cluster.plan().nodes()) {
      assertThat(NodeProcesses.named(node.files().daemonPid())).isEmpty();
      assertThat(NodeProcesses.guard(node.files())).isEmpty();
      assertThat(Processes.in(node.files().data())).isEmpty();
    }
    new ClusterFiles(cluster.plan()).clear();
  }

  @Test
  void onlyTheDaemonAndTheGuardHaveARaisedPriority() throws IOException {
    assumeTrue(
        Account.SELF.uid() == 0 && niceness(ProcessHandle.current().pid()) == 0,
        "this test needs root and the ordinary priority");
    RedundancyWatch.awaitCalm(cluster, LIMIT);

    for (Server server : cluster.servers()) {
      NodeControl node = cluster.control(server.node());
      assertThat(niceness(node.daemon().orElseThrow())).isEqualTo(-5);
      assertThat(niceness(node.guard().orElseThrow())).isEqualTo(-5);
      assertThat(ProcessHandle.of(node.guard().orElseThrow()).orElseThrow().children().toList())
          .map(postmaster -> niceness(postmaster.pid()))
          .containsExactly(0);
    }
  }

  private static int niceness(long pid) throws IOException {
    return Integer.parseInt(
        Commands.output(List.of("ps", "-o", "ni=", "-p", "" + pid), LIMIT).strip());
  }

  @Test
  void staysWithinItsBudgetsAtRest() {
    RedundancyWatch.awaitCalm(cluster, LIMIT);
    WorkAtRest.awaitWithinBudgets(cluster);
  }

  @Test
  void failsOverWhenThePostmasterIsKilled() {
    assertPassed("postmaster-killed");
  }

  @Test
  @Tag("quick")
  void failsOverWhenTheWholeNodeIsKilled() {
    assertPassed("node-killed");
  }

  @Test
  void switchesOverAndBack() {
    assertPassed("switchover");
  }

  @Test
  void handsOverBeforeThePrimarysDaemonEnds() {
    assertPassed("daemon-stopped");
  }

  @Test
  void keepsAnOldPrimaryStartedByHandFromWriting() {
    assertPassed("old-primary-by-hand");
  }

  /** With {@code -Dregent.pictures=DIRECTORY}, this test takes the manual's screenshots. */
  @Test
  void thePageShowsWhatHappensAndHandsOverByAClick(@TempDir Path directory) throws Exception {
    assumeTrue(Browser.isHere(), "chromium is needed");
    RedundancyWatch.awaitCalm(cluster, LIMIT);
    NodeId first = primary();
    NodeId second =
        cluster.servers().stream()
            .map(Server::node)
            .filter(node -> !node.equals(first))
            .findFirst()
            .orElseThrow();
    URI page = cluster.plan().node(first).http().resolve("/");
    try (Browser browser = Browser.open(directory, page)) {
      browser.await("#answer", first + " is the primary");
      browser.await("#answer", "Any one machine may fail now");
      browser.await("body", "All daemons reach each other");
      browser.click("#cell", "Make %s the primary".formatted(second));
      browser.await("#plan", "No acknowledged write is lost");
      browser.click("#plan", "Make %s the primary".formatted(second));
      browser.await("#answer", second + " is the primary");
      browser.await("#changes", second.name());
      browser.await("#answer", "Any one machine may fail now");
      takePictures(browser, "live-page");
      assertPassed("postmaster-killed");
      browser.await("#answer", first + " is the primary");
    }
  }

  static void takePictures(Browser browser, String name) throws Exception {
    String directory = System.getProperty("regent.pictures", "");
    if (!directory.isEmpty()) {
      for (int width : new int[] {1280, 390}) {
        for (String colours : List.of("light", "dark")) {
          Path file = Path.of(directory, "%s-%d-%s.png".formatted(name, width, colours));
          browser.picture(file, width, colours.equals("dark"));
        }
      }
    }
  }

  private NodeId primary() {
    return Await.some(LIMIT, "a primary", () -> cluster.status().flatMap(ClusterStatus::primary));
  }

  private void assertPassed(String fault) {
    List<Fault> faults = Faults.named(List.of(fault));
    List<DrillResult> results = drills.run(faults, 1);
    assertThat(results).hasSameSizeAs(faults).isNotEmpty();
    for (DrillResult result : results) {
      assertThat(result.isPassed())
          .as("%s; %s", result, cluster.history(cluster.nodes().getFirst()))
          .isTrue();
    }
  }
}
