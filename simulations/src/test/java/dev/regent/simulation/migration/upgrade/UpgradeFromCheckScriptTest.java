package dev.regent.simulation.migration.upgrade;

import dev.regent.simulation.migration.Keepalived;
import java.io.IOException;
import java.nio.file.Path;

/**
 * keepalived's check script promotes, and the address becomes Regent's VIP. The archive lies inside
 * the data directory, there are few WAL senders, and the standby allows more connections.
 */
class UpgradeFromCheckScriptTest extends KeepalivedUpgradeSteps {
  UpgradeFromCheckScriptTest() {
    super(DATA + "/pg_archive");
  }

  @Override
  protected void start(Path directory) throws IOException {
    super.start(directory);
    keepalived.kill();
  }

  @Override
  void startReplication() {
    startPrimary(
        """
        max_wal_senders = 5
        wal_keep_segments = 16
        wal_sender_timeout = 60s
        max_connections = 100
        hot_standby_feedback = on
        """);
    startStandby(
        "postgresql.conf",
        "max_connections = 120\nprimary_conninfo = 'host=%s user=repl password=repl'\n"
            .formatted(hosts.address(A)));
  }

  @Override
  void prepareTakeover() {
    retireScript(Keepalived.CHECKING, Keepalived.TRACKING, "mode = availability\n" + VIP_SETTING);
  }
}
