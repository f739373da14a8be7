package dev.regent.agent.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.postgres.TestCluster;
import dev.regent.agent.postgres.TestNode;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.primary.ReservedTimelinesTest;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.wal.FlushPosition;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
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

  private static long insertPosition(ServerContext server) throws JobFailed {
    return server.lsn("pg_current_wal_insert_lsn()").value();
  }
}
