package dev.regent.simulation.migration.upgrade;

import dev.regent.simulation.migration.Keepalived;
import java.io.IOException;
import java.nio.file.Path;

/**
 * keepalived's notify script promotes, and the address stays with keepalived. The servers use port
 * 1922 and restore WAL from their archives, which hold the history file of an earlier promotion.
 */
class UpgradeFromNotifyScriptTest extends KeepalivedUpgradeSteps {
  private static final String ARCHIVE = DISK + "/arch";

  UpgradeFromNotifyScriptTest() {
    super(ARCHIVE);
  }

  @Override
  protected void start(Path directory) throws IOException {
    require("curl", "curl");
    super.start(directory);
    keepalived.followRegent();
  }

  @Override
  void startReplication() {
    usePort(1922);
    startPrimary(
        """
        restore_command = 'cp %s/%%f %%p'
        archive_cleanup_command = 'pg_archivecleanup %1$s %%r'
        """
            .formatted(ARCHIVE));
    hosts.run(A, AS_POSTGRES + bin + "/pg_ctl stop -D data");
    hosts.run(A, AS_POSTGRES + "touch data/standby.signal");
    startPostgres(A);
    query(A, "SELECT pg_promote()");
    hosts.awaitOutput(A, "ls " + ARCHIVE, "^00000002.history$");
    startStandby(
        "postgresql.auto.conf",
        ("primary_conninfo = 'host=%s port=%d user=repl password=repl"
                + " options=''-c wal_sender_timeout=5000'''\n")
            .formatted(hosts.address(A), port()));
  }

  @Override
  void prepareTakeover() {
    retireScript("", "nopreempt\n" + Keepalived.NOTIFYING, "mode = availability");
  }
}
