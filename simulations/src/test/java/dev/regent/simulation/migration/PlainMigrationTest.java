package dev.regent.simulation.migration;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Migrates a primary with a synchronous standby, an asynchronous one and pg_receivewal. */
@Tag("adopt")
class PlainMigrationTest extends OnlineMigration {
  @Override
  protected void start(Path directory) throws IOException {
    boot(directory, A, B, C);
    startPlainReplication();
    query(A, "ALTER SYSTEM SET synchronous_standby_names = 'old_b'");
    query(A, "SELECT pg_reload_conf()");
    hosts.run(CLIENT, "mkdir wal");
    hosts.start(
        CLIENT,
        "receiver",
        "%s/pg_receivewal -h %s -U postgres -D wal --no-loop".formatted(bin, hosts.address(A)));
    awaitValue(
        A,
        "SELECT string_agg(application_name || ' ' || sync_state, ', ' ORDER BY application_name)"
            + " FROM pg_stat_replication",
        "old_b sync, old_c async, pg_receivewal async");
    startClients(cluster.server(A));
    configure("mode = availability", SOCKET_SETTING);
  }

  /** The command is killed when it has begun to change the data directory, unless it ends first. */
  @Test
  @Order(1)
  void anInterruptedAdoptCanBeRepeated() {
    hosts.run(
        A,
        """
        regent adopt >interrupted.log 2>&1 &
        while kill -0 $! && [ -z "$(find data/pg_hba.conf -newer node.conf)" ]; do sleep 0.01; done
        kill -KILL $!; wait
        """);
    hosts.run(A, "regent adopt");
  }

  @Test
  @Order(2)
  void adoptCanBeUndoneBeforeAnyDaemonHasRun() {
    hosts.run(A, "regent release");
  }
}
