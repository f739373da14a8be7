package dev.regent.simulation.commits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.migration.Deployment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Cuts the primary off from the other nodes, but not from its clients or from a publisher, and
 * compares what they saw with the new primary (S6). {@code -Dregent.partitions} sets how often.
 */
@Tag("canceled-commits")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class CanceledCommitsTest extends Deployment {
  private static final int PARTITIONS = Integer.getInteger("regent.partitions", 4);

  @Override
  protected void start(Path directory) throws IOException {
    boot(directory, A, B);
    configure("", SOCKET_SETTING + "\nsettings { max_prepared_transactions = 50 }");
    cluster.nodes().forEach(hosts::enableDaemon);
    awaitRedundant();
    hosts.write(A, "rules", "local all all trust\nhost all all 192.0.2.0/24 trust\n");
    hosts.run(A, "regent hba set rules");
    hosts.await(awaitRedundant(), psql("CREATE TABLE sales (id int PRIMARY KEY)"));
  }

  @Test
  @Order(1)
  void noRowThatAClientSawIsLost() {
    for (int round = 0; round < PARTITIONS; round++) {
      assertThat(lostInOnePartition()).isEmpty();
    }
    assertThat(hosts.attempt(A, "regent status").output()).doesNotContain("commit library", "LOST");
  }

  @Test
  @Order(2)
  void aSubscriptionWithDefaultOptionsLosesNoRow() {
    hosts.run(
        CLIENT, "install -d -o postgres data; " + AS_POSTGRES + bin + "/initdb -N -A trust data");
    hosts.run(
        CLIENT, "cat >>data/postgresql.conf", "listen_addresses = '*'\nwal_level = logical\n");
    hosts.run(CLIENT, "cat >>data/pg_hba.conf", "host all all 192.0.2.0/24 trust\n");
    startPostgres(CLIENT);
    query(CLIENT, "CREATE TABLE feed (id serial); CREATE PUBLICATION feed FOR TABLE feed");
    NodeId primary = awaitRedundant();
    query(primary, "CREATE TABLE feed (id int)");
    query(
        primary,
        "CREATE SUBSCRIPTION inflow CONNECTION 'host=%s' PUBLICATION feed"
            .formatted(hosts.address(CLIENT)));
    awaitValue(primary, "SELECT srsubstate FROM pg_subscription_rel", "r");

    hosts.start(
        CLIENT,
        "feeder",
        psql(
            "DO 'BEGIN FOR i IN 1..400 LOOP INSERT INTO feed DEFAULT VALUES; COMMIT;"
                + " PERFORM pg_sleep(0.02); END LOOP; END'"));
    awaitValue(primary, "SELECT count(*) > 0 FROM feed", "t");
    failOverFrom(primary);

    awaitValue(other(primary), "SELECT max(id) FROM feed", "400");
    assertThat(query(other(primary), "SELECT generate_series(1, 400) EXCEPT TABLE feed"))
        .as("missing rows")
        .isEmpty();
    assertThat(query(other(primary), "SELECT count(*) FROM feed")).isEqualTo("400");
    assertThat(hosts.attempt(A, "regent status").output()).doesNotContain("inflow");
  }

  @Test
  @Order(3)
  void withoutTheLibraryTheSameClientsLoseRows() {
    awaitRedundant();
    hosts.run(A, "regent settings set regent.protect_commits=off");
    hosts.run(A, "regent restart");
    assertThat(query(awaitRedundant(), "SHOW shared_preload_libraries")).isEmpty();

    // A two-phase commit needs most of the lease, so one partition may end before it does.
    Set<String> clients = new TreeSet<>();
    for (int round = 0; round < 2 || (round < 8 && clients.size() < 7); round++) {
      clients.addAll(lostInOnePartition().keySet());
    }

    assertThat(clients).hasSize(7);
    assertThat(
            hosts.run(
                other(awaitRedundant()), "cat $(ls -t %s*/LOST.txt | head -1)".formatted(DATA)))
        .contains("COMMIT");
  }

  /** Returns the lost rows of each client that has any. */
  private Map<String, Set<Integer>> lostInOnePartition() {
    NodeId old = awaitRedundant();
    ImpatientClients clients = new ImpatientClients(hosts, old);
    try (clients) {
      failOverFrom(old);
    }
    NodeId primary = awaitRedundant();
    Set<Integer> kept =
        query(primary, "TABLE sales").lines().map(Integer::valueOf).collect(Collectors.toSet());
    query(primary, "SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts")
        .lines()
        .forEach(statement -> query(primary, statement));
    Map<String, Set<Integer>> lost = new TreeMap<>(clients.seen());
    lost.values().forEach(rows -> rows.removeAll(kept));
    lost.values().removeIf(Set::isEmpty);
    System.out.printf("After the partition of %s: %d rows, lost %s%n", old, kept.size(), lost);
    return lost;
  }

  private void failOverFrom(NodeId primary) {
    hosts.run(
        primary,
        "ip route add blackhole %s; ip route add blackhole %s"
            .formatted(hosts.address(other(primary)), hosts.address(W)));
    awaitValue(other(primary), "SELECT pg_is_in_recovery()", "f");
    hosts.run(primary, "ip route flush type blackhole");
    awaitValue(primary, "SELECT pg_is_in_recovery()", "t");
  }
}
