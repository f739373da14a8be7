package dev.regent.agent.engine.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.primary.ReservedTimelinesTest;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class SegmentPaddingTest {
  @Test
  void fillsMostOfTheSegmentUnlessAConsumerWouldReceiveIt() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode node = cluster.get(0);
      ReservedTimelinesTest.archiving(node, "on");
      Files.writeString(
          node.settings.dataDirectory().resolve("postgresql.auto.conf"),
          "wal_level = logical\n",
          StandardOpenOption.APPEND);
      node.must(new Job.Start());
      node.promote(2);
      ServerContext server = node.engine.server();
      SegmentPadding padding = new SegmentPadding(server);
      long segment = FlushPosition.segmentBytes(server.sql());
      node.query("SELECT pg_switch_wal()");
      long start = insertPosition(server) / segment * segment;

      node.query("SELECT pg_create_logical_replication_slot('consumer', 'pgoutput')");
      assertThat(padding.fill()).isFalse();
      assertThat(insertPosition(server) - start).isLessThan(segment / 10);

      node.query("SELECT pg_drop_replication_slot('consumer')");
      assertThat(padding.fill()).isTrue();
      assertThat(padding.fill()).as("a repeated switchover").isFalse();
      assertThat(insertPosition(server) - start).isBetween(segment * 90 / 100, segment * 97 / 100);
    }
  }

  @Test
  void theStandbyCreatesItsNextSegmentUnlessWalAwaitsTheArchiver() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      Path archive = ReservedTimelinesTest.archiving(a, "on");
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      ServerContext server = a.engine.server();
      SegmentPadding padding = new SegmentPadding(server);
      Path away = Files.move(archive, archive.resolveSibling("away"));
      a.query("SELECT txid_current()");
      a.query("SELECT pg_switch_wal()");
      assertThat(padding.fill()).isTrue();
      server.sql().runWithin(TestNode.LIMIT, "CHECKPOINT");
      Lsn written = server.lsn("pg_current_wal_flush_lsn()");
      b.await(view -> view.replayed().isAtLeast(written));
      String name =
          a.query(
              "SELECT pg_walfile_name('%s')"
                  .formatted(new Lsn(written.value() + FlushPosition.segmentBytes(server.sql()))));
      Path next = b.engine.server().layout().wal().resolve(name);
      var standby = new PostgresSettings.Peer(b.id, b.endpoint);

      padding.prepare(standby);
      assertThat(next).doesNotExist();

      Path status = server.layout().wal().resolve("archive_status");
      Files.setPosixFilePermissions(status, PosixFilePermissions.fromString("-wx------"));
      padding.prepare(standby);
      assertThat(next).as("while the backlog cannot be listed").doesNotExist();
      Files.setPosixFilePermissions(status, PosixFilePermissions.fromString("rwx------"));

      Files.move(away, archive);
      a.query("SELECT pg_reload_conf()");
      awaitArchived(server);
      padding.prepare(standby);
      TestNode.await(() -> Files.exists(next), "the standby's next segment");
    }
  }

  private static void awaitArchived(ServerContext server) throws Exception {
    final String query = "SELECT bool_and(name LIKE '%.done') FROM pg_ls_archive_statusdir()";
    Waits.Condition archived = () -> server.sql().isTrue(query);
    assertThat(server.waits().until(archived, Duration.ofMillis(20), TestNode.LIMIT)).isTrue();
  }

  private static long insertPosition(ServerContext server) throws JobFailed {
    return server.lsn("pg_current_wal_insert_lsn()").value();
  }
}
