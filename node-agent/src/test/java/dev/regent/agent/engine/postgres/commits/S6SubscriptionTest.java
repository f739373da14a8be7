package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.SyncRule;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A subscription confirms to its publisher only the rows that a standby has (S6). */
@Tag("process")
class S6SubscriptionTest {
  static List<Path> programs() {
    return Programs.all();
  }

  @Test
  void neitherThePostmastersDeathNorARestartConfirmsAWaitingRow() throws Exception {
    onEveryVersion(Programs.chosen());
  }

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("programs")
  void onEveryVersion(Path programs) throws Exception {
    try (TestCluster source = new TestCluster(programs, "logical", List.of("p"));
        TestCluster cluster = new TestCluster(programs, "replica", List.of("a"))) {
      TestNode publisher = source.get(0);
      TestNode a = cluster.get(0);
      publisher.becomeFirstPrimary();
      a.becomeFirstPrimary();
      Nodes.subscribe(publisher, a, "synchronous_commit = on");
      a.sync(SyncRule.BLOCK);
      publisher.insert(1);
      Nodes.awaitTrue(a, "SELECT count(*) = 1 " + Nodes.WAITING);
      String confirmed =
          "SELECT confirmed_flush_lsn >= '%s' FROM pg_replication_slots WHERE slot_name = 's'"
              .formatted(a.query("SELECT max(remote_lsn::text) FROM pg_replication_origin_status"));

      Nodes.killPostmasterOfWaiter(a);
      Nodes.awaitTrue(
          publisher, "SELECT NOT active FROM pg_replication_slots WHERE slot_name = 's'");
      assertThat(publisher.query(confirmed)).as("after the postmaster's death").isEqualTo("f");

      a.must(new Job.Kill());
      a.must(new Job.Start());
      a.promote(3);
      Nodes.awaitTrue(
          a,
          "SELECT count(received_lsn) = 1 OR EXISTS (SELECT %s) FROM pg_stat_subscription"
              .formatted(Nodes.WAITING));
      assertThat(publisher.query(confirmed)).as("after the restart").isEqualTo("f");
      assertThat(a.query("SELECT count(*) " + Nodes.WAITING)).as("waiting workers").isEqualTo("1");

      a.sync(SyncRule.NONE);
      publisher.insert(2);
      Nodes.awaitTrue(publisher, confirmed);
      Nodes.awaitTrue(a, "SELECT count(*) = 2 FROM rows");
    }
  }
}
