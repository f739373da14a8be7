package dev.regent.agent.service.notify;

import static java.util.Map.entry;

import dev.regent.agent.service.notify.core.Notification;
import dev.regent.agent.service.notify.core.PlannedWork;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.notify.Notice;
import dev.regent.protocol.notify.Problem;
import java.util.Map;

/** Gives each notification a sentence as its title. In the sentences, %s stands for the node. */
final class Titles {
  private static final Map<String, String> PROMOTIONS =
      Map.of(
          "failover", "Node %s is the new primary after a failover",
          "switchover", "Node %s is the new primary after a switchover",
          "switchover-aborted", "Node %s is the primary after an aborted switchover",
          "restart", "Node %s is the primary again after a restart of PostgreSQL",
          "restore", "Node %s is the primary after a restore",
          "upgrade", "Node %s is the primary after an upgrade");

  private static final Map<String, String> OF_THE_CLUSTER =
      Map.ofEntries(
          entry("archive-gap", "The WAL archive has a gap"),
          entry("backup-failed", "The last backup failed"),
          entry("collation-version", "Node %s sorts text with another collation version"),
          entry("commit-library", "A node runs without the commit library"),
          entry("different-configuration", "The nodes' configurations differ"),
          entry("even-voters", "The cluster has an even number of voters"),
          entry("no-primary", "No primary is serving"),
          entry(PlannedWork.NOT_REDUNDANT, "The cluster is not redundant"),
          entry("paused", "Automatic failover is paused"),
          entry("possible-data-loss", "A failover could lose commits"),
          entry("restore-test-failed", "The restore test failed"),
          entry("zone-at-risk", "The loss of a zone would stop the cluster"));

  private static final Map<String, String> OF_A_NODE =
      Map.ofEntries(
          entry("anchor-restart", "Node %s needs a restart to protect logical slots"),
          entry("archiving", "WAL from %s is not reaching the archive"),
          entry("asynchronous-commits", "Some commits on %s are asynchronous"),
          entry("backup", "Node %s cannot take backups"),
          entry("cannot-serve", "Standby %s could not serve as the primary"),
          entry("certificate", "The HTTPS certificate of %s needs attention"),
          entry("check-failing", "One of Regent's checks keeps failing on %s"),
          entry("client-list", "Node %s cannot keep the list of an address's clients"),
          entry("commit-library", "Node %s runs without the commit library"),
          entry("commits-waiting", "Commits on %s are waiting"),
          entry("configuration", "The configuration file of %s is invalid"),
          entry("connections-failing", "New connections to PostgreSQL on %s fail"),
          entry("copy-program", "The copy-program of %s failed"),
          entry("damaged-pages", "Node %s has damaged pages"),
          entry("disk-space", "Node %s is running out of disk space"),
          entry("excluded", "Node %s reports an excluded node"),
          entry("foreign-timeline", "Node %s has found a foreign timeline in the WAL archive"),
          entry("guard", "The guard of %s needs attention"),
          entry("heartbeat", "The cluster is serving"),
          entry("hook", "A hook failed on %s"),
          entry("host-names", "Node %s cannot resolve another node's name"),
          entry("idle-slot", "A replication slot on %s has no consumer"),
          entry("ignored-settings", "Some settings on %s have no effect"),
          entry("journal-went-back", "The journal of %s has lost entries"),
          entry("key-without-member", "Node %s has found a node key without a member"),
          entry("ledger-went-back", "Node %s has found that the ledger lost entries"),
          entry("limits", "Node %s is near a limit on connections or slots"),
          entry("local-override", "Node %s overrides a setting of the cluster"),
          entry("login-refused", "PostgreSQL on %s refuses Regent's login"),
          entry("mount-point", "A mount point on %s prevents replacing its data directory"),
          entry("new-sessions", "PostgreSQL on %s cannot start new sessions"),
          entry("no-datagrams", "Node %s cannot renew its lease by UDP"),
          entry("no-logical-anchor", "Logical slots would not survive a failover to %s"),
          entry("no-progress", "Standby %s is making no progress"),
          entry("no-quorum", "Node %s cannot reach a majority"),
          entry("no-watchdog", "Node %s cannot use its required watchdog"),
          entry("node-address", "The other nodes look for %s at another address"),
          entry(
              PlannedWork.NOT_REDUNDANT, "The cluster is not redundant during planned work on %s"),
          entry("not-monitored", "Regent cannot monitor PostgreSQL on %s"),
          entry("not-writable", "Node %s cannot write Regent's files"),
          entry("notifications", "Notifications from %s do not reach a receiver"),
          entry("older-release", "Standby %s runs an older release of PostgreSQL"),
          entry("other-site", "Node %s has trouble reaching the other site"),
          entry("pending-restart", "Changed settings on %s are waiting for a restart"),
          entry("pg-hba", "The changed pg_hba.conf on %s has an error"),
          entry("pgbouncer", "Node %s cannot control a PgBouncer"),
          entry("pooler", "The pooler on %s is not serving"),
          entry("pooler-address", "Node %s has trouble with the pooler's address"),
          entry("pooler-connections", "The pooler on %s is short of connections"),
          entry("pooler-outdated", "The pooler on %s lacks security fixes"),
          entry("pooler-rules", "The pooler on %s cannot enforce a pg_hba.conf rule"),
          entry("postgres-database", "The database postgres on %s is unusable"),
          entry("postgres-tls", "PostgreSQL on %s has TLS turned off"),
          entry("primary-lost-wal", "Node %s has commits that the primary has lost"),
          entry("promoted-by-hand", "Node %s has commits from a promotion by hand"),
          entry("readers-address", "Node %s cannot manage the read-only address"),
          entry("recovery-target", "Node %s has a recovery target"),
          entry("rewind-failed", "A rewind of %s failed"),
          entry("roles", "Regent has repaired its roles on %s"),
          entry("scan-failed", "The page scan on %s could not read all files"),
          entry("settings", "A setting on %s needs attention"),
          entry("slots-at-risk", "A replication slot would not survive a failover to %s"),
          entry("slots-dropped", "A replication slot on %s was lost"),
          entry("slots-invalidated", "A replication slot on %s was invalidated"),
          entry("slots-missing", "A replication slot is missing on %s"),
          entry("no-hot-standby", "The standby %s accepts no connections"),
          entry("slow-start", "PostgreSQL on %s is slow to start"),
          entry("stopping", "Node %s is shutting down"),
          entry("subscriber-ahead", "A subscriber of %s has changes that a failover lost"),
          entry("subscription-gap", "A subscription on %s may have missed rows"),
          entry("test", "This is a test from %s"),
          entry("trust", "The keys or secrets of %s need attention"),
          entry("unarchived-wal", "Node %s holds WAL that may not be archived"),
          entry("unarchived-wal-dropped", "Standby %s lacks WAL that is not archived yet"),
          entry("unsigned-orders", "Node %s refuses unsigned orders"),
          entry("unsigned-settings", "Node %s refuses unsigned settings"),
          entry("upgrade-copy", "The upgrade's copy on %s is not following"),
          entry("vip", "Node %s cannot assign the VIP"),
          entry("volume-full", "A volume of %s is full or read-only"),
          entry("voter-went-back", "Node %s has found an outdated state directory"),
          entry("witness-wal", "Node %s has trouble with the witness's WAL"),
          entry("witnessed-commits-lost", "Node %s reports that commits may be lost"),
          entry("wraparound", "Transaction ID wraparound is approaching on %s"),
          entry("wraparound-vacuum", "A VACUUM against wraparound is running on %s"),
          entry("writes-stopped", "Node %s has stopped writes for lack of space"));

  private Titles() {}

  /**
   * Returns a message's title. A code that has no sentence, such as that of a failed operation,
   * gets a generic title.
   */
  static String of(Notification message) {
    Problem problem = message.problem();
    String code = problem.code();
    if (problem.node().isEmpty()) {
      return OF_THE_CLUSTER.getOrDefault(code, "The cluster has a problem (%s)".formatted(code));
    }
    NodeId node = problem.node().get();
    if (message.kind() == Notice.Kind.PROMOTED) {
      return PROMOTIONS.getOrDefault(code, "Node %s was promoted to primary").formatted(node);
    }
    return OF_A_NODE.getOrDefault(code, "Node %s has a problem (%s)").formatted(node, code);
  }
}
