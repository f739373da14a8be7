package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.Rows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Prints how long a switchover behind PgBouncer, a setting, a copy and a rewind take. A benchmark
 * run repeats each with a database of 1 GB, and needs 5 GB of disk.
 */
@Tag("moving-speed")
class OperationSpeedTest extends Deployment {
  private static final int SHORT_ROUNDS = BENCHMARK ? 5 : 1;
  private static final int LONG_ROUNDS = BENCHMARK ? 3 : 1;
  private static final int PGBENCH_SCALE = BENCHMARK ? 68 : 1;
  private static final String AT_VIP = " -h " + Topology.VIP + " -U postgres ";

  @Override
  protected void start(Path directory) throws IOException {
    require("pgbouncer", "pgbouncer");
    boot(directory, A, B);
    startPlainReplication();
    configure(
        VIP_SETTING,
        SOCKET_SETTING + "\npgbouncer = [\"%s:6432\"]".formatted(hosts.address(CLIENT)));
    takeOver();
    query(A, "SELECT pg_drop_replication_slot('old_b')");
    query(A, Rows.TABLE);
    hosts.write(
        CLIENT, "users", "\"postgres\" \"\"\n\"regent_pgbouncer\" \"of regent_pgbouncer\"\n");
    hosts.write(
        CLIENT,
        "pgbouncer.ini",
        example("clients/pgbouncer.ini")
            .replaceAll("(?m)^\\* = .*", "* = host=" + Topology.VIP)
            .replaceAll("(?m)^listen_addr.*", "listen_addr = *")
            .replaceAll("(?m)^auth_type.*", "auth_type = trust")
            .replaceAll("(?m)^auth_file.*", "auth_file = " + DISK + "/users")
            .replace(";admin_users", "admin_users"));
    hosts.start(CLIENT, "pgbouncer", "pgbouncer --user postgres pgbouncer.ini");
    hosts.await(CLIENT, "psql -h 127.0.0.1 -p 6432 -U postgres -c 'SELECT 1'");
  }

  @Test
  @Order(1)
  void clientsOfPgBouncerSeeNoErrorInASwitchover() {
    Server pool = new Server(CLIENT, new Endpoint("127.0.0.1", 6432), Path.of(""));
    SteadyClients clients = closeLater(new SteadyClients(cluster, pool));
    for (int round = 0; round < SHORT_ROUNDS; round++) {
      MonotonicTime begin = ProbeClock.now();
      hosts.run(A, "regent switchover");
      awaitRedundant();
      clients.awaitWrites();
      System.out.printf(
          "The longest wait behind PgBouncer: %d ms%n", clients.longestGap(begin).toMillis());
    }
    clients.stop();
    assertThat(clients.errors()).isEmpty();
  }

  @Test
  @Order(2)
  void aSettingTakesEffectOnBothServers() {
    for (int round = 1; round <= SHORT_ROUNDS; round++) {
      String value = (10 + round) + "MB";
      time(
          "A setting, until both servers show it",
          () -> {
            var answer =
                cluster.onClient(
                    () -> cluster.ask(A, "settings", Map.of("set", Map.of("work_mem", value))));
            assertThat(answer.isAccepted()).as(answer.text()).isTrue();
            dataNodes.forEach(
                node -> awaitTrue(node, "current_setting('work_mem') = '" + value + "'"));
          });
    }
  }

  @Test
  @Order(3)
  void aStandbyIsReinitialized() {
    hosts.run(CLIENT, bin + "/pgbench" + AT_VIP + "-i -q -s " + PGBENCH_SCALE + " postgres");
    NodeId primary = awaitRedundant();
    String size = query(primary, "SELECT pg_size_pretty(pg_database_size('postgres'))");
    for (int round = 0; round < LONG_ROUNDS; round++) {
      hosts.run(primary, psql("CHECKPOINT") + " && sync -f data");
      time(
          "pg_basebackup of " + size,
          () -> hosts.run(CLIENT, bin + "/pg_basebackup" + AT_VIP + "-c fast -D copy"));
      hosts.run(CLIENT, "rm -r copy");
      timeUntilStreaming(
          "regent reinit",
          primary,
          () -> hosts.start(A, "reinit", "regent reinit --node " + other(primary)));
    }
  }

  @Test
  @Order(4)
  void aDivergedPrimaryIsRewound() {
    for (int round = 0; round < LONG_ROUNDS; round++) {
      NodeId old = awaitRedundant();
      hosts.network().setForwarding(old.name(), false);
      query(
          old,
          "SET synchronous_commit = local;"
              + " UPDATE pgbench_accounts SET abalance = 1 WHERE aid <= 20000");
      awaitValue(other(old), "SELECT pg_is_in_recovery()", "f");
      timeUntilStreaming(
          "A diverged primary's return",
          other(old),
          () -> hosts.network().setForwarding(old.name(), true));
      assertThat(hosts.run(old, "cat /run/regent/orders/postgres/helper-pg_rewind.log"))
          .contains("Done!");
    }
  }

  private void timeUntilStreaming(String what, NodeId primary, Runnable action) {
    String since = query(primary, "SELECT now()");
    time(
        what + ", until the standby streams",
        () -> {
          action.run();
          awaitTrue(
              primary,
              "EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming'"
                  + " AND replay_lsn IS NOT NULL AND backend_start > '%s')".formatted(since));
        });
    awaitRedundant();
  }

  /** Asks more often than {@link #awaitValue}, so that the time is exact. */
  private void awaitTrue(NodeId node, String condition) {
    hosts.run(
        node,
        "until [ \"$(%s)\" = t ]; do ((SECONDS < 300)) || exit 1; sleep 0.02; done"
            .formatted(psql("SELECT " + condition)));
  }

  private static void time(String what, Runnable action) {
    MonotonicTime begin = ProbeClock.now();
    action.run();
    System.out.printf("%s: %d ms%n", what, ProbeClock.now().since(begin).toMillis());
  }
}
