package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.harness.probes.Writer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A cluster of one release with the pooler and backups, whose clients time its switchovers. */
final class FullInstallation extends ObservedCluster implements AutoCloseable {
  private static final Duration BEAT = Duration.ofMillis(20);
  private static final Duration REST = Duration.ofSeconds(3);

  /** The shortest connect_timeout that libpq accepts before version 17 is 2 s. */
  private static final Sql.Patience PATIENCE =
      new Sql.Patience(Duration.ofSeconds(2), Duration.ofSeconds(10));

  private static final String FIFTY_CLIENTS =
      """
      echo 'SELECT txid_current()' >fifty.sql
      systemd-run -q -p Restart=always pgbench -n -c 50 -R 100 -T 100000 -f /root/fifty.sql \\
        'host=a port=6432 dbname=app user=app password=%s'
      """
          .formatted(APP.password());

  private final Path release;
  private int writers;

  /** The longest times without a commit. */
  record Gaps(Duration atVip, Duration direct, Duration pooled) {}

  FullInstallation(Path release) {
    this.release = release;
  }

  @Override
  SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return SystemdHosts.bootWithPgBouncer(topology, directory, System.out::println);
  }

  @Override
  protected void start(Path directory) throws IOException {
    boot("sdspeed", DATA_NODES, directory);
    for (NodeId node : ALL.reversed()) {
      install(release, node);
    }
    DATA_NODES.forEach(node -> hosts.run(node, "systemctl disable --now pgbouncer"));
    create();
    // With one SCRAM iteration, repeated logins do not take the CPUs from the servers.
    query(
        "host=" + Topology.VIP,
        "SET scram_iterations = 1; ALTER ROLE app PASSWORD $$%s$$".formatted(APP.password()));
    hosts.run(
        A,
        "install -d -o postgres /srv/shared/backups"
            + " && regent backup setup --repository /srv/shared/backups");
    awaitRedundant();
    hosts.run(A, "regent pooler enable");
    DATA_NODES.forEach(node -> query("port=6432 host=" + node, "SELECT 1"));
    hosts.run(W, FIFTY_CLIENTS);
  }

  Gaps switchOver() {
    NodeId target = standby();
    try (Writer atVip = writer(5432, Topology.VIP);
        Writer direct = writer(5432, hosts.address(A), hosts.address(B));
        Writer pooled = writer(6432, hosts.address(A))) {
      List<Writer> all = List.of(atVip, direct, pooled);
      Await.pass(REST);
      MonotonicTime begin = ProbeClock.now();
      hosts.run(A, "regent switchover --yes --target " + target);
      MonotonicTime done = ProbeClock.now();
      Await.until(
          Launcher.WAIT_LIMIT,
          "all clients write",
          () -> all.stream().allMatch(one -> one.commits().since(done, Optional.empty()) > 0));
      MonotonicTime end = ProbeClock.now();
      awaitRedundant();
      assertThat(primary()).isEqualTo(target);
      List<Duration> gaps =
          all.stream()
              .map(one -> Outage.longest(one.commits().acknowledged(), begin, end))
              .toList();
      return new Gaps(gaps.get(0), gaps.get(1), gaps.get(2));
    }
  }

  private Writer writer(int port, String... addresses) {
    List<Server> servers =
        Stream.of(addresses)
            .map(host -> new Server(A, new Endpoint(host, port), Path.of("")))
            .toList();
    return Writer.start(
        new Writer.Plan(++writers, BEAT, servers, PATIENCE),
        APP,
        hosts.threads(Topology.CLIENT_BY_VIP));
  }

  @Override
  public void close() {
    Optional.ofNullable(hosts).ifPresent(SystemdHosts::close);
  }
}
