package dev.regent.agent.engine.postgres.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.Revision;
import dev.regent.protocol.message.Remedy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.SQLException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class WalReceiverStopTest {
  private static final String RECEIVERS =
      "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'walreceiver'";

  @Test
  @DisplayName("S2: a WAL receiver that waits for its upstream's first answer is stopped too")
  void aConnectingReceiverIsCut() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      a.must(new Job.Kill());
      try (ServerSocket silent =
          new ServerSocket(a.endpoint.port(), 50, InetAddress.getLoopbackAddress())) {
        TestNode.await(() -> isConnecting(b), "a receiver connects to " + silent);

        Revision early = b.next();
        DataDirectory.of(ServerContext.create(b.settings, b.guard, System::nanoTime))
            .markCut(early);
        assertThat(b.observe().cut()).isEmpty();
        assertThat(b.view().receiver()).isEmpty();

        b.cut();
        assertThat(b.query(RECEIVERS)).isEqualTo("0");
        assertThat(b.observe().cut()).isPresent();
      }
    }
  }

  private static boolean isConnecting(TestNode node) {
    try {
      return node.query(RECEIVERS).equals("1")
          && node.query("SELECT count(*) FROM pg_stat_wal_receiver WHERE status <> 'connecting'")
              .equals("0");
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }
}
