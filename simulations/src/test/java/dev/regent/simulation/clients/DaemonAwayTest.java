package dev.regent.simulation.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.migration.Deployment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The example HAProxy file keeps serving its sessions while the primary's daemon is away (G9). */
@Tag("daemon-away")
class DaemonAwayTest extends Deployment {
  private static final String PSQL = "psql -XAtq -h 127.0.0.1 -p 5000 -U postgres ";

  /** The client writes about ten rows in a second. */
  private static final String WRITER = "INSERT INTO ticks DEFAULT VALUES \\watch 0.1\n";

  private NodeId primary = A;

  @Override
  protected void start(Path directory) throws IOException {
    require("haproxy", "haproxy");
    boot(directory, A, B);
    configure("", SOCKET_SETTING);
    cluster.nodes().forEach(hosts::enableDaemon);
    primary = awaitRedundant();
    hosts.write(A, "rules", "local all all trust\nhost all all 192.0.2.0/24 trust\n");
    hosts.run(A, "regent hba set rules");
    String file = example("clients/haproxy.cfg").replaceAll("(?m)^ *(log|chroot) .*", "");
    hosts.write(CLIENT, "haproxy.cfg", file);
    hosts.start(CLIENT, "haproxy", "haproxy -f haproxy.cfg");
    hosts.awaitOutput(CLIENT, "cat haproxy.log", "primary/%s is DOWN".formatted(other(primary)));
    hosts.await(CLIENT, PSQL + "-c 'CREATE TABLE ticks ()'");
    hosts.write(CLIENT, "writer.sql", WRITER);
    hosts.start(CLIENT, "writer", PSQL + "-f writer.sql");
    theSessionWrites(1);
  }

  @Test
  @Order(1)
  void aSessionOutlivesTheDaemon() {
    hosts.disableDaemon(primary);
    Signals.kill(daemon());
    theSessionWrites(30);
    hosts.enableDaemon(primary);
    theDaemonAnswersAgain();
  }

  /** During the longer freeze, Akka Cluster downs the daemon. */
  @ParameterizedTest
  @ValueSource(ints = {40, 300})
  @Order(2)
  void aSessionOutlivesAFrozenDaemon(int rows) {
    Signals.freeze(daemon());
    try {
      theSessionWrites(rows);
      assertThat(hosts.run(CLIENT, PSQL + "-c 'SELECT pg_is_in_recovery()'").strip())
          .isEqualTo("f");
    } finally {
      Signals.thaw(daemon());
    }
    theDaemonAnswersAgain();
  }

  /** A health check that waits for the daemon's last collections fails, which ends the session. */
  @Test
  @Order(3)
  void aDaemonThatRunsOutOfMemoryExitsAndItsServerStaysThePrimary() throws Exception {
    long pid = daemon();
    hosts.disableDaemon(primary);
    MemoryLeak.startIn(pid);

    Await.result(
        Launcher.WAIT_LIMIT,
        "the daemon exits",
        cluster.control(primary)::daemon,
        Optional::isEmpty);
    hosts.awaitOutput(CLIENT, check("primary"), "^200$");
    hosts.await(CLIENT, PSQL + "-c 'INSERT INTO ticks DEFAULT VALUES'");
    hosts.enableDaemon(primary);
    hosts.awaitOutput(CLIENT, check("liveness"), "^200$");
    assertThat(awaitRedundant()).isEqualTo(primary);
  }

  @Test
  @Order(4)
  void theGuardStopsAnsweringWhenItsLeaseEnds() {
    hosts.disableDaemon(primary);
    Signals.kill(daemon());
    hosts.awaitOutput(CLIENT, check("primary"), "^200$");
    hosts.run(
        primary,
        "ip route add blackhole %s; ip route add blackhole %s"
            .formatted(hosts.address(other(primary)), hosts.address(W)));
    awaitValue(other(primary), "SELECT pg_is_in_recovery()", "f");

    assertThat(hosts.attempt(CLIENT, check("primary")).output()).isEqualTo("000");
    hosts.await(CLIENT, PSQL + "-c 'INSERT INTO ticks DEFAULT VALUES'");
  }

  private long daemon() {
    return cluster.control(primary).daemon().orElseThrow();
  }

  private String check(String path) {
    return "curl -s -m 5 -o /dev/null -w '%%{http_code}' http://%s:7480/%s"
        .formatted(hosts.address(primary), path);
  }

  private void theDaemonAnswersAgain() {
    hosts.awaitOutput(CLIENT, check("liveness"), "^200$");
    assertThat(awaitRedundant()).isEqualTo(primary);
    theSessionWrites(50);
  }

  private void theSessionWrites(int rows) {
    long wanted = count() + rows;
    Await.result(
        Launcher.WAIT_LIMIT,
        "the session writes",
        () -> {
          assertThat(hosts.run(CLIENT, "cat writer.log"))
              .as(() -> hosts.run(CLIENT, "cat haproxy.log"))
              .doesNotContain("connection");
          return count();
        },
        count -> count >= wanted);
  }

  private long count() {
    return Long.parseLong(query(primary, "SELECT count(*) FROM ticks"));
  }
}
