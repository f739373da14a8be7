package dev.regent.agent.tool.importer;

import static dev.regent.agent.tool.importer.KeyMapping.Kind.IMPORTED;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.MANUAL;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.UNKNOWN;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.UNNEEDED;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.UNSUPPORTED;

import java.util.HashMap;
import java.util.Map;

/**
 * The table of what {@code regent import} does with each key of Patroni's configuration, as far as
 * that does not depend on the key's value. A key is looked up by the longest known prefix of its
 * dotted path.
 */
final class KeyMappings {
  private static final String DCS = PatroniFile.DCS + ".";
  private static final String NOT_KNOWN = "Regent does not know this key. Check its spelling.";
  private static final String RUNS_AS = "; it runs as the user postgres (hook-user)";
  private static final Map<String, KeyMapping> KNOWN = new HashMap<>();

  static {
    imported();
    unneededForTheCluster();
    unneededForPostgres();
    manual();
    unsupported();
  }

  private KeyMappings() {}

  static KeyMapping of(String path) {
    // A key under bootstrap.dcs.postgresql has the same meaning as that key under postgresql.
    String key = path.startsWith(DCS + "postgresql.") ? path.substring(DCS.length()) : path;
    for (String prefix = key; !prefix.isEmpty(); prefix = parent(prefix)) {
      KeyMapping known = KNOWN.get(prefix);
      if (known != null) {
        return new KeyMapping(path, known.kind(), known.text());
      }
    }
    return new KeyMapping(path, UNKNOWN, NOT_KNOWN);
  }

  private static void imported() {
    add(IMPORTED, "the name of the cluster and of its database", "scope");
    add(IMPORTED, "the name of the node", "name postgresql.name");
    add(IMPORTED, "http-port, so load balancers need no change", "restapi.connect_address");
    add(IMPORTED, "the host and port of the data node", "postgresql.connect_address");
    add(IMPORTED, "listen-addresses", "postgresql.listen");
    add(IMPORTED, "data-directory", "postgresql.data_dir");
    add(IMPORTED, "bin-directory", "postgresql.bin_dir");
    add(IMPORTED, "max-lag", DCS + "maximum_lag_on_failover");
    addUnder(DCS, IMPORTED, "mode", "synchronous_mode synchronous_mode_strict");
    add(IMPORTED, "confirmations", DCS + "synchronous_node_count");
    add(IMPORTED, "watchdog.mode", "watchdog.mode");
    add(IMPORTED, "watchdog.device", "watchdog.device");
    add(IMPORTED, "priority", "tags.failover_priority");
    add(IMPORTED, "on-role-change" + RUNS_AS, PatroniMember.ON_ROLE_CHANGE);
    add(IMPORTED, "pre-promote, with a limit of 10 s" + RUNS_AS, PatroniMember.PRE_PROMOTE);
  }

  private static void unneededForTheCluster() {
    add(
        UNNEEDED,
        "Regent needs no external store. Keep it until you no longer need the way back.",
        "etcd etcd3 consul zookeeper exhibitor raft namespace");
    addUnder(
        DCS,
        UNNEEDED,
        "Regent's timing profile replaces it.",
        "ttl loop_wait retry_timeout primary_start_timeout master_start_timeout"
            + " primary_stop_timeout master_stop_timeout primary_race_backoff");
    add(UNNEEDED, "A node keeps its slot until it is removed.", DCS + "member_slots_ttl");
    addUnder(DCS, UNNEEDED, "Permanent slots follow the primary.", "slots permanent_slots");
    add(UNNEEDED, "Regent always does this.", DCS + "check_timeline");
    add(UNNEEDED, "Regent always does this.", DCS + "manage_synchronized_standby_slots");
    add(UNNEEDED, "Regent has no external store that could fail.", DCS + "failsafe_mode");
    add(UNNEEDED, "It applies only when a database cluster is created.", "bootstrap");
    add(UNNEEDED, "Regent derives the watchdog timeout from the lease.", "watchdog.safety_margin");
    add(UNNEEDED, "Regent logs to standard output: journalctl -u regent", "log");
    add(UNNEEDED, "Regent listens on the node's own address.", "restapi.listen");
    add(UNNEEDED, "The regent command reads the node's configuration.", "ctl");
  }

  private static void unneededForPostgres() {
    String postgres = "postgresql.";
    addUnder(postgres, UNNEEDED, "Regent always does this.", "use_pg_rewind use_slots");
    addUnder(
        postgres,
        UNNEEDED,
        "Regent reinitializes the standby and keeps the old data directory for 7 days.",
        "remove_data_directory_on_rewind_failure remove_data_directory_on_diverged_timelines");
    addUnder(
        postgres,
        UNNEEDED,
        "regent adopt keeps the files that the server reads now.",
        "pg_hba pg_ident custom_conf config_dir");
    addUnder(postgres, UNNEEDED, "Regent chooses the options of pg_basebackup.", "basebackup");
    addUnder(
        postgres,
        UNNEEDED,
        "Regent connects with its own roles. Your roles stay as they are.",
        "authentication superuser replication pg_rewind pgpass use_unix_socket"
            + " use_unix_socket_repl");
  }

  private static void manual() {
    addUnder(
        "postgresql.",
        MANUAL,
        "Set copy-program to a script that restores your backup.",
        "create_replica_methods create_replica_method pgbackrest barman wal_e");
    add(MANUAL, "Each member's own recovery_conf replaces this one.", "postgresql.recovery_conf");
    add(
        UNNEEDED,
        "After regent security enable, replication verifies the servers' certificates.",
        "postgresql.authentication.replication.sslmode");
    add(MANUAL, "To keep each commit in two sites, give each node a zone: docs/zones.md", "site");
    add(MANUAL, "Set up a second site: docs/second-site.md", DCS + "standby_cluster");
    add(MANUAL, "Set up TLS and API tokens: docs/security.md", "restapi");
    add(MANUAL, "Name the source each time: regent reinit --from NODE", "tags.clonefrom");
  }

  private static void unsupported() {
    add(UNKNOWN, NOT_KNOWN, PatroniFile.DCS);
    addUnder(
        DCS,
        UNSUPPORTED,
        "Regent has no such setting.",
        "ignore_slots maximum_lag_on_syncnode max_timelines_history synchronous_cross_site");
    addUnder(
        "postgresql.",
        UNSUPPORTED,
        "Regent has no settings or rules that depend on the role. Give all roles the same ones.",
        "parameters_primary parameters_replica parameters_standby_leader pg_hba_primary"
            + " pg_hba_replica pg_hba_standby_leader pg_ident_primary pg_ident_replica"
            + " pg_ident_standby_leader");
    add(UNSUPPORTED, "Regent calls only on_role_change.", "postgresql.callbacks");
    add(UNSUPPORTED, "Regent calls no script before a stop.", "postgresql.before_stop");
    add(UNSUPPORTED, "Regent publishes no proxy address.", "postgresql.proxy_address");
    add(UNSUPPORTED, "Regent has no such tag.", "tags");
    add(UNSUPPORTED, "Regent does not use the Kubernetes API.", "kubernetes");
    add(UNSUPPORTED, "Regent does not support Citus.", "citus");
  }

  private static void add(KeyMapping.Kind kind, String text, String paths) {
    addUnder("", kind, text, paths);
  }

  private static void addUnder(String prefix, KeyMapping.Kind kind, String text, String keys) {
    for (String key : keys.split(" ", -1)) {
      KNOWN.put(prefix + key, new KeyMapping(prefix + key, kind, text));
    }
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('.')));
  }
}
