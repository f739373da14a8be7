package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.migration.Keepalived;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Takes over and upgrades a PostgreSQL 12 pair whose keepalived promotes. The pair has no data
 * checksums and no replication slot, it archives with cp, and its client uses the VIP.
 */
abstract class KeepalivedUpgradeSteps extends MajorUpgradeSteps {
  final Keepalived keepalived = new Keepalived(this);
  private final String archive;

  /** The archive is a directory on each data node. */
  KeepalivedUpgradeSteps(String archive) {
    super(12, 17, 100, List.of(A, B));
    this.archive = archive;
  }

  /** Starts the primary a with these lines in its postgresql.conf. */
  final void startPrimary(String settings) {
    require("keepalived", "keepalived");
    dataNodes.forEach(node -> hosts.run(node, "install -d -o postgres -m 700 data"));
    hosts.run(A, AS_POSTGRES + bin + "/initdb -D data --auth=trust --no-sync");
    hosts.run(A, "install -d -o postgres -m 700 " + archive);
    hosts.run(
        A,
        "cat >>data/postgresql.conf",
        """
        listen_addresses = '*'
        port = %d
        unix_socket_directories = '/var/run/postgresql'
        work_mem = 7MB
        archive_mode = on
        archive_command = 'test ! -f %s/%%f && cp %%p %2$s/%%f'
        %s
        """
            .formatted(port(), archive, settings));
    hosts.run(
        A,
        "cat >>data/pg_hba.conf",
        "host replication repl 192.0.2.0/24 trust\nhost all all 192.0.2.0/24 trust\n");
    startPostgres(A);
    query(A, "CREATE ROLE repl LOGIN REPLICATION PASSWORD 'repl'");
  }

  /** Starts the standby b with these lines in one of its configuration files. */
  final void startStandby(String file, String settings) {
    hosts.run(
        B,
        "%s%s/pg_basebackup -h %s -p %d -U repl -D data -R -c fast --no-sync"
            .formatted(AS_POSTGRES, bin, hosts.address(A), port()));
    hosts.run(B, "install -d -o postgres -m 700 " + archive);
    hosts.run(B, "cat >>data/" + file, settings);
    // PostgreSQL ignores the content, which dates from recovery.conf.
    hosts.run(B, "cat >data/standby.signal", "standby_mode = 'on'\n");
    startPostgres(B);
  }

  /** Starts keepalived, and takes its promoting script out again when adopt has refused it. */
  final void retireScript(String sections, String instance, String database) {
    keepalived.startPromoting(sections, instance);
    configure(database, SOCKET_SETTING);
    assertRefused(
        hosts.attempt(A, "regent adopt --upgrade-to 17 --bin-directory " + binaries(17)),
        "check_pg.sh, which promotes");
    keepalived.stopPromoting();
  }

  @Override
  final String clientHosts() {
    return Topology.VIP;
  }

  /** Runs between the upgrade and the failover. */
  @Test
  @Order(35)
  void theNewVersionArchivesBesideTheOldWal() {
    awaitArchived(A);
    assertThat(hosts.run(A, "ls " + archive)).contains("000000010000000000000001");
  }

  @Test
  @Order(50)
  void theAddressAndTheArchivingHaveFollowedTheFailover() {
    awaitVipOn(B);
    awaitArchived(B);
  }

  private void awaitArchived(NodeId primary) {
    awaitWrite();
    String segment = query(primary, "SELECT pg_walfile_name(pg_switch_wal())");
    hosts.awaitOutput(primary, "ls " + archive, "^" + segment + "$");
  }
}
