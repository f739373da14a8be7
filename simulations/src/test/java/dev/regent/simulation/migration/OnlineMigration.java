package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.Rows;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * The steps of every migration that clients must not notice, and of its rollback. A subclass starts
 * its deployment, and puts its own steps between these.
 */
abstract class OnlineMigration extends Deployment {
  private static final Duration GAP_LIMIT = Duration.ofMillis(600);

  private SteadyClients clients;
  private MonotonicTime begin;
  private String originalPostmaster;

  /** Starts the load on the primary a, through this address. */
  final void startClients(Server server) {
    query(A, Rows.TABLE);
    originalPostmaster = postmaster(A);
    clients = closeLater(new SteadyClients(cluster, server));
    begin = ProbeClock.now();
  }

  @Test
  @Order(10)
  void adoptSucceedsOnEachDataNode() {
    adopt();
  }

  @Test
  @Order(11)
  void theDaemonsStartPaused() {
    startDaemons();
  }

  @Test
  @Order(12)
  void resumeMakesTheClusterRedundant() {
    resume();
  }

  @Test
  @Order(13)
  void thePrimaryWasNotRestarted() {
    assertThat(postmaster(A)).isEqualTo(originalPostmaster);
  }

  /** Only an idle machine can meet the limit on the gap, so it applies only to a benchmark run. */
  @Test
  @Order(20)
  void theClientsNoticedNothing() {
    clients.awaitWrites();
    clients.stop();
    assertThat(clients.errors()).isEmpty();
    Duration gap = clients.longestGap(begin);
    System.out.printf("The longest write gap was %d ms.%n", gap.toMillis());
    if (BENCHMARK) {
      assertThat(gap).isLessThanOrEqualTo(GAP_LIMIT);
    }
  }

  @Test
  @Order(30)
  void theClusterSwitchesOver() {
    hosts.run(A, "regent switchover --target b");
    assertThat(awaitRedundant()).isEqualTo(B);
  }

  @Test
  @Order(31)
  void theNewPrimaryHasEveryAcknowledgedRow() {
    assertThat(clients.missingOn(cluster.server(B))).isZero();
  }

  @Test
  @Order(32)
  void theNewPrimaryHasTheOldSettings() {
    assertThat(query(B, "SHOW work_mem")).isEqualTo("7MB");
  }

  @Test
  @Order(40)
  void releaseLeavesPlainReplication() {
    release();
  }
}
