package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ConnectionLimitsTest {
  @Test
  void clientsThatTakeAllConnectionsOrWalSendersDoNotKeepAStandbyOut() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);

      List<Connection> clients = takeAll(a, "");
      a.sync(new SyncRule(1, List.of(b.id)));
      a.sync(SyncRule.NONE);
      close(clients);

      b.must(new Job.Kill());
      a.await(view -> view.walSenders().isEmpty());
      List<Connection> senders =
          takeAll(a, "&replication=database&preferQueryMode=simple&assumeMinServerVersion=13");
      b.follow(a, Remedy.NONE);
      assertThat(b.query("SELECT status FROM pg_stat_wal_receiver")).isEqualTo("streaming");
      assertThat(senders.getFirst().createStatement().execute("SELECT 1"))
          .as("the oldest stays")
          .isTrue();
      close(senders);
    }
  }

  private static List<Connection> takeAll(TestNode node, String options) {
    List<Connection> taken = new ArrayList<>();
    String url = "jdbc:postgresql://" + node.endpoint + "/postgres?sslmode=disable" + options;
    while (true) {
      try {
        taken.add(DriverManager.getConnection(url, "app", "app"));
      } catch (SQLException refused) {
        assertThat(refused.getSQLState()).isEqualTo(JobFailed.Sql.TOO_MANY_CONNECTIONS);
        return taken;
      }
    }
  }

  private static void close(List<Connection> connections) throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
