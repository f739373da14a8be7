package dev.regent.agent.importer;

import static dev.regent.agent.importer.KeyFate.Kind.LOST;
import static dev.regent.agent.importer.KeyFate.Kind.MANUAL;
import static dev.regent.agent.importer.KeyFate.Kind.NEEDLESS;
import static dev.regent.agent.importer.KeyFate.Kind.TAKEN;
import static dev.regent.agent.importer.KeyFate.Kind.UNKNOWN;

import dev.regent.agent.postgres.Versions;
import dev.regent.config.settings.ServerParameters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What becomes of each key of Patroni: the longest beginning of its path counts. */
final class KeyFates {
  static final String PRE_PROMOTE = "postgresql.pre_promote";
  static final String ON_ROLE_CHANGE = "postgresql.callbacks.on_role_change";

  private static final String NOT_READ = "not read; is it spelled as you meant it?";
  private static final Map<String, KeyFate> KNOWN = new LinkedHashMap<>();

  static final String SETTINGS = "postgresql.parameters.";
  static final String CELL_SETTINGS = "bootstrap.dcs." + SETTINGS;

  /** What the ledger keeps and no file says: the option of {@code set-node} for each key. */
  private static final Map<String, String> BY_ORDER =
      Map.of(
          "tags.nofailover", "--never-primary yes",
          "tags.nosync", "--never-synchronous yes",
          "tags.noloadbalance", "--no-readers yes");

  static {
    taken();
    needless();
    manual();
    lost();
  }

  private KeyFates() {}

  private static void taken() {
    add("scope", TAKEN, "name of the cell and of the database");
    add("name", TAKEN, "name of the node");
    add("restapi.connect_address", TAKEN, "http-port: load balancers ask Regent there as before");
    add("postgresql.connect_address", TAKEN, "host and port of the data node");
    add("postgresql.listen", TAKEN, "listen-addresses");
    add("postgresql.data_dir", TAKEN, "data-directory");
    add("postgresql.bin_dir", TAKEN, "bin-directory");
    add("bootstrap.dcs.maximum_lag_on_failover", TAKEN, "max-lag");
    add("bootstrap.dcs.synchronous_mode", TAKEN, "mode");
    add("bootstrap.dcs.synchronous_mode_strict", TAKEN, "mode");
    add("bootstrap.dcs.synchronous_node_count", TAKEN, "confirmations");
    add("watchdog.mode", TAKEN, "watchdog.mode");
    add("watchdog.device", TAKEN, "watchdog.device");
    add("tags.failover_priority", TAKEN, "priority");
  }

  private static void needless() {
    String store = "Regent's nodes agree among themselves; leave the store as it is, or remove it";
    for (String name :
        new String[] {"etcd", "etcd3", "consul", "zookeeper", "exhibitor", "raft", "namespace"}) {
      add(name, NEEDLESS, store);
    }
    String timings = "Regent's profile has its own timings: a failover takes some 4 s";
    List.of("ttl", "loop_wait", "retry_timeout")
        .forEach(key -> add("bootstrap.dcs." + key, NEEDLESS, timings));
    for (String key : List.of("primary_start", "master_start", "primary_stop", "master_stop")) {
      add("bootstrap.dcs." + key + "_timeout", NEEDLESS, timings);
    }
    add("bootstrap.dcs.member_slots_ttl", NEEDLESS, "a member has its slot until it is removed");
    add("bootstrap.dcs.postgresql.pg_ident", NEEDLESS, "pg_ident.conf of the data directory stays");
    add("bootstrap.dcs.slots", NEEDLESS, "every lasting slot follows the primary");
    add("bootstrap.dcs.permanent_slots", NEEDLESS, "every lasting slot follows the primary");
    add("bootstrap.dcs.postgresql.use_pg_rewind", NEEDLESS, "always so");
    add("bootstrap.dcs.postgresql.use_slots", NEEDLESS, "always so");
    add("bootstrap.dcs.postgresql.pg_hba", NEEDLESS, "pg_hba.conf of the data directory stays");
    add("bootstrap.dcs.check_timeline", NEEDLESS, "always so");
    add("bootstrap", NEEDLESS, "for the creation of a database, which is there");
    add("postgresql.use_pg_rewind", NEEDLESS, "always so");
    for (String when : List.of("rewind_failure", "diverged_timelines")) {
      String key = "postgresql.remove_data_directory_on_" + when;
      add(key, NEEDLESS, "what is replaced is kept for 7 days");
      add("bootstrap.dcs." + key, NEEDLESS, "what is replaced is kept for 7 days");
    }
    add("postgresql.pg_hba", NEEDLESS, "pg_hba.conf of the data directory stays");
    add("postgresql.pg_ident", NEEDLESS, "pg_ident.conf of the data directory stays");
    add("postgresql.basebackup", NEEDLESS, "Regent calls pg_basebackup with options of its own");
    add("postgresql.pgpass", NEEDLESS, "Regent has a file of its own");
    add("postgresql.authentication", NEEDLESS, "Regent has roles of its own; yours stay");
    add("postgresql.use_unix_socket", NEEDLESS, "Regent logs in by its own roles");
    add("postgresql.custom_conf", NEEDLESS, "regent adopt keeps the files that the server reads");
    add("postgresql.config_dir", NEEDLESS, "regent adopt keeps the files that the server reads");
    add("watchdog.safety_margin", NEEDLESS, "the guard stops PostgreSQL before the device resets");
    add("log", NEEDLESS, "the daemon writes to its standard output: journalctl -u regent");
    add("restapi.listen", NEEDLESS, "Regent listens where the other nodes reach it");
    add("ctl", NEEDLESS, "the command line reads the node's configuration");
  }

  private static void manual() {
    String copy = "name a copy-program that restores your backup: docs/operations.md";
    for (String key : List.of("create_replica_methods", "pgbackrest", "barman", "wal_e")) {
      add("postgresql." + key, MANUAL, copy);
    }
    String restore = "set restore_command under settings, if you need it";
    add("postgresql.recovery_conf", MANUAL, restore);
    add("bootstrap.dcs.postgresql.recovery_conf", MANUAL, restore);
    add("bootstrap.dcs.standby_cluster", MANUAL, "make it a second site: docs/second-site.md");
    add("restapi", MANUAL, "TLS and who may command come with keys and tokens: docs/security.md");
    add("tags.clonefrom", MANUAL, "name the source of each copy: regent reinit --from");
  }

  private static void lost() {
    add("bootstrap.dcs", UNKNOWN, NOT_READ);
    for (String key : List.of("ignore_slots", "maximum_lag_on_syncnode", "max_timelines_history")) {
      add("bootstrap.dcs." + key, LOST, "Regent has no such setting");
    }
    add("bootstrap.dcs.failsafe_mode", NEEDLESS, "without a majority nothing writes; see safety");
    add("postgresql.callbacks", LOST, "only on_role_change is called");
    add(ON_ROLE_CHANGE, TAKEN, "on-role-change: called with the same arguments");
    add(PRE_PROMOTE, TAKEN, "pre-promote: it has 10 s");
    add("postgresql.before_stop", LOST, "no script is called before a stop");
    add("postgresql.proxy_address", LOST, "clients ask the primary's path, or use the VIP");
    add("tags", LOST, "Regent knows no such tag");
    add("kubernetes", LOST, "Regent does not run by the API of Kubernetes");
    add("citus", LOST, "Regent does not know Citus");
  }

  private static void add(String path, KeyFate.Kind kind, String text) {
    KNOWN.put(path, new KeyFate(path, kind, text));
  }

  /** Not a command line with arguments. */
  static boolean isProgram(String callback) {
    return callback.strip().matches("/\\S+");
  }

  static KeyFate of(String node, String path, String value) {
    for (String prefix : new String[] {SETTINGS, CELL_SETTINGS}) {
      if (path.startsWith(prefix)) {
        return ofSetting(path, path.substring(prefix.length()));
      }
    }
    if (List.of(ON_ROLE_CHANGE, PRE_PROMOTE).contains(path) && !isProgram(value)) {
      String hook = path.equals(PRE_PROMOTE) ? "pre-promote" : "on-role-change";
      return new KeyFate(
          path, LOST, "it has arguments; name a script that gives them as regent.node." + hook);
    }
    boolean off = path.startsWith("tags.") && value.equals("off");
    if (off) {
      return new KeyFate(path, NEEDLESS, "off, as always with Regent");
    }
    Optional<String> option = option(path, value);
    if (option.isPresent()) {
      String order = "regent set-node --node %s %s".formatted(node, option.get());
      return new KeyFate(path, MANUAL, "after regent resume: " + order);
    }
    for (String beginning = path; !beginning.isEmpty(); beginning = parent(beginning)) {
      KeyFate known = KNOWN.get(beginning);
      if (known != null) {
        return new KeyFate(path, known.kind(), known.text());
      }
    }
    return new KeyFate(path, UNKNOWN, NOT_READ);
  }

  private static Optional<String> option(String path, String value) {
    if (value.isEmpty()) {
      return Optional.empty();
    }
    return switch (path) {
      case "tags.replicatefrom" -> Optional.of("--follows " + PatroniMember.name(value));
      case "tags.failover_priority" ->
          value.matches("0|-\\d+") ? option("tags.nofailover", "on") : Optional.empty();
      default -> Optional.ofNullable(BY_ORDER.get(path));
    };
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('.')));
  }

  private static KeyFate ofSetting(String path, String name) {
    return isTaken(name)
        ? new KeyFate(path, TAKEN, "settings." + name)
        : new KeyFate(path, NEEDLESS, "Regent sets " + name + " itself");
  }

  /** Whether a setting of PostgreSQL is a person's under Regent, too. */
  static boolean isTaken(String name) {
    boolean added = name.equals("unix_socket_directories");
    return added
        || (!ServerParameters.isOwned(name)
            && !ServerParameters.fixed(Versions.NEWEST).containsKey(name));
  }
}
