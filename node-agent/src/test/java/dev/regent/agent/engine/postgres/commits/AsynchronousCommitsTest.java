package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.MajorVersionsTest;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.Limit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AsynchronousCommitsTest {
  private static final String SUBSCRIBE =
      "CREATE SUBSCRIPTION inflow CONNECTION '' PUBLICATION p WITH (connect = false)";

  @Test
  @Tag("process")
  void eachWeakSettingIsNamedWithAStatementThatCorrectsIt() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Nodes.execute(
          a,
          SUBSCRIBE,
          "CREATE ROLE \"Night, Batch\"",
          "ALTER ROLE \"Night, Batch\" SET synchronous_commit = local",
          "ALTER ROLE app IN DATABASE postgres SET synchronous_commit = remote_write",
          "ALTER ROLE ALL SET synchronous_commit = no",
          "ALTER DATABASE template1 SET synchronous_commit = off",
          "ALTER SYSTEM SET synchronous_commit = off");
      String all = weak(a);
      assertThat(all)
          .contains(
              "role:\"Night, Batch\" has local",
              "role:postgres.app has remote_write",
              "role:ALL has no",
              "database:template1 has off",
              "server has off")
          .doesNotContain("inflow");

      Path file = a.settings.dataDirectory().resolve("postgresql.conf");
      String before = Files.readString(file);
      Files.writeString(
          file, before + "regent.asynchronous_commits = 'server, role:\"Night, Batch\"'\n");
      assertThat(weak(a)).contains("template1").doesNotContain("Night", "server has");

      Files.writeString(file, before);
      Matcher correction = Pattern.compile("ALTER .*?synchronous_commit").matcher(all);
      while (correction.find()) {
        Nodes.execute(a, correction.group());
      }
      assertThat(weak(a)).isEmpty();
    }
  }

  @Test
  @Tag("process")
  void onlyAFailoverWithoutSynchronousReplicationIsReportedForSubscriptions() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      Nodes.execute(a, SUBSCRIBE);
      b.follow(a, Remedy.NONE);
      awaitMarker(b, true);
      MajorVersionsTest.switchOver(a, b, 3);
      awaitMarker(b, false);
      assertThat(gap(b)).isEmpty();

      awaitMarker(a, true);
      b.must(new Job.Kill());
      a.restartEngine();
      a.cut();
      Nodes.lead(a, 4);
      awaitMarker(a, false);
      assertThat(gap(a)).isEmpty();

      b.follow(a, Remedy.REWIND);
      awaitMarker(b, true);
      a.must(new Job.Kill());
      b.cut();
      Job inPerformanceMode =
          new Job.Promote(new Token(b.next()), new TimelineId(5), SyncRule.NONE);
      b.must(inPerformanceMode, JobResult.Promoted.class);
      b.restartEngine();
      awaitMarker(b, false);
      assertThat(gap(b)).contains("timeline 5", "inflow (database postgres)");
    }
  }

  @Test
  void manyFindingsAreNamedWithoutTheirStatementsAndThenCounted() {
    List<AsynchronousCommits.Finding> found =
        IntStream.range(0, 5000)
            .mapToObj(
                i -> new AsynchronousCommits.Finding("role:tenant" + i, "off", "x".repeat(50)))
            .toList();

    assertThat(AsynchronousCommits.message(found.subList(0, 90)))
        .contains("role:tenant89.")
        .hasSizeLessThanOrEqualTo(Limit.MESSAGE_BYTES);
    assertThat(AsynchronousCommits.message(found))
        .containsPattern("tenant0 has off .* and 4\\d{3} more")
        .hasSizeLessThanOrEqualTo(Limit.MESSAGE_BYTES);
  }

  /** Observing a node runs its periodic checks, which keep the marker on a standby only. */
  private static void awaitMarker(TestNode node, boolean exists) {
    Path marker = Layout.beside(node.settings.dataDirectory(), "subscribed_standby");
    node.await(_ -> Files.exists(marker) == exists);
  }

  private static String weak(TestNode node) throws Exception {
    return Nodes.warning(node, AsynchronousCommits::new, WarningCode.ASYNCHRONOUS_COMMITS);
  }

  private static String gap(TestNode node) throws Exception {
    return Nodes.warning(
        node, server -> _ -> PossibleLoss.report(server), WarningCode.SUBSCRIPTION_GAP);
  }
}
