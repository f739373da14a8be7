package dev.regent.config.settings;

import dev.regent.config.settings.ServerParameter.Treatment;
import dev.regent.config.settings.ServerParameter.Treatment.Advised;
import dev.regent.config.settings.ServerParameter.Treatment.AtLeast;
import dev.regent.config.settings.ServerParameter.Treatment.Fixed;
import dev.regent.config.settings.ServerParameter.Versions;
import dev.regent.protocol.ServerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Every setting of PostgreSQL 13 to 18 that is not harmless under Regent, and what is done about
 * it. All others are a person's alone; so are those that have to fit the machine, as {@code
 * shared_buffers} or {@code ssl_cert_file}: each node's agent judges them.
 */
public final class ServerParameters {
  private static final Duration LONGEST_READER = Duration.ofMinutes(5);
  private static final Duration LONGEST_CHECKPOINT = Duration.ofMinutes(15);

  private static final Map<String, ServerParameter> ALL = new TreeMap<>();

  static {
    owned();
    fixedForRecovery();
    fixedForDurability();
    fixedForTheAgent();
    bounded();
    advised();
  }

  private ServerParameters() {}

  /** Whether Regent alone sets it, to what fits the moment. */
  public static boolean isOwned(String name) {
    return find(name)
        .map(ServerParameter::treatment)
        .filter(how -> how instanceof Treatment.Owned || how instanceof Treatment.Ordered)
        .isPresent();
  }

  /** What always has one value, in a version. */
  public static Map<String, String> fixed(int major) {
    Map<String, String> values = new TreeMap<>();
    for (ServerParameter parameter : ALL.values()) {
      if (parameter.treatment() instanceof Fixed(String value)
          && parameter.versions().include(major)) {
        values.put(parameter.name(), value);
      }
    }
    return values;
  }

  /** Settings that may not be lower than this, for a number of data nodes. */
  public static Map<String, Integer> least(int dataNodes) {
    Map<String, Integer> values = new TreeMap<>();
    for (ServerParameter parameter : ALL.values()) {
      if (parameter.treatment() instanceof AtLeast(var least)) {
        values.put(parameter.name(), least.applyAsInt(dataNodes));
      }
    }
    return values;
  }

  /**
   * What is wrong with a value that somebody gave to a setting, and what the server has instead, or
   * should have; empty when there is nothing to say.
   *
   * @param place where it is written
   */
  public static Optional<String> finding(String name, String value, String place, int dataNodes) {
    return find(name)
        .flatMap(known ->
            instead(known.treatment(), value, dataNodes)
                .map(instead ->
                    "%s = %s (%s): %s; %s"
                        .formatted(
                            known.name(),
                            ServerSettings.shown(known.name(), value),
                            place,
                            known.why(),
                            instead)));
  }

  /** What the server has in place of a value, or should have; empty when the value is good. */
  private static Optional<String> instead(Treatment treatment, String value, int dataNodes) {
    return switch (treatment) {
      case Treatment.Owned() -> Optional.of("the server has Regent's own");
      case Treatment.Ordered(String unset) ->
          SettingValues.same(value, unset)
              ? Optional.empty()
              : Optional.of("the server has %s without such an order".formatted(unset));
      case Fixed(String fixed) ->
          SettingValues.same(value, fixed)
              ? Optional.empty()
              : Optional.of("the server has " + (fixed.isEmpty() ? "none" : fixed));
      case AtLeast(var least) ->
          SettingValues.number(value)
              .filter(number -> number < least.applyAsInt(dataNodes))
              .map(_ -> "the server has at least " + least.applyAsInt(dataNodes));
      case Advised(var good, String allowed) ->
          good.test(value) ? Optional.empty() : Optional.of("better: " + allowed);
    };
  }

  /** Names are the same in capitals. */
  private static Optional<ServerParameter> find(String name) {
    return Optional.ofNullable(ALL.get(name.toLowerCase(Locale.ROOT)));
  }

  private static void owned() {
    String files =
        "the agent and the other nodes look for files and addresses where Regent put them";
    for (String name :
        List.of(
            "config_file",
            "data_directory",
            "hba_file",
            "ident_file",
            "listen_addresses",
            "port",
            "unix_socket_directories")) {
      add(name, new Treatment.Owned(), files);
    }
    String follows = "whom a standby follows, and who confirms a commit, is the ledger's (S1, S2)";
    add("primary_conninfo", new Treatment.Owned(), follows);
    add("primary_slot_name", new Treatment.Owned(), follows);
    add("synchronous_standby_names", new Treatment.Owned(), follows);
    add(
        "recovery_min_apply_delay",
        new Treatment.Ordered("0"),
        "a standby that applies late can neither confirm commits nor take over, which the ledger"
            + " has to know: regent set-node --node NODE --delay TIME");
  }

  private static void fixedForRecovery() {
    String ends = "it would end or pause a recovery, which every start is (H1)";
    for (String name : List.of("", "_lsn", "_name", "_time", "_xid")) {
      add("recovery_target" + name, new Fixed(""), ends);
    }
    add("recovery_target_timeline", new Fixed("latest"), ends);
    add("recovery_target_action", new Fixed("pause"), ends);
    add("recovery_target_inclusive", new Fixed("on"), ends);
    add("promote_trigger_file", new Fixed(""), new Versions(13, 15), "it promotes past the guard");
    add("restart_after_crash", new Fixed("off"), "every start is the agent's (H1)");
    add("hot_standby", new Fixed("on"), "a standby could not be looked at");
  }

  private static void fixedForDurability() {
    String disk = "a commit that was confirmed has to be on the disk";
    add("fsync", new Fixed("on"), disk);
    add("full_page_writes", new Fixed("on"), disk);
    add("data_sync_retry", new Fixed("off"), disk);
    String damage = "damage would become loss that nobody notices";
    add("zero_damaged_pages", new Fixed("off"), damage);
    add("ignore_checksum_failure", new Fixed("off"), damage);
    add("ignore_invalid_pages", new Fixed("off"), damage);
    add("wal_consistency_checking", new Fixed(""), "a difference stops the standbys");
    add("wal_log_hints", new Fixed("on"), "an old primary could not be rewound");
    add("wal_receiver_status_interval", new Fixed("1"), "commits wait for what a standby says");
  }

  private static void fixedForTheAgent() {
    String login = "the agent would take the server for dead";
    add("pre_auth_delay", new Fixed("0"), login);
    add("post_auth_delay", new Fixed("0"), login);
    add("db_user_namespace", new Fixed("off"), new Versions(13, 16), "Regent could not log in");
    add("track_activities", new Fixed("on"), new Versions(13, 13), "a start would not see its end");
    add("allow_alter_system", new Fixed("on"), new Versions(17, 99), "the agent mends by it");
    add(
        "idle_replication_slot_timeout",
        new Fixed("0"),
        new Versions(18, 99),
        "a standby that was away would be copied anew");
  }

  private static void bounded() {
    add(
        "max_wal_senders",
        new AtLeast(nodes -> 2 * (nodes - 1) + 4),
        "standbys, their copies and the agents need them");
    add(
        "max_replication_slots",
        new AtLeast(nodes -> 2 * nodes),
        "each data node has one for its standby and one for logical slots");
  }

  private static void advised() {
    advise(
        "synchronous_commit",
        value -> SettingValues.same(value, "on"),
        "on",
        "a commit is confirmed before a standby has it on its disk, or waits for its readers");
    advise(
        "wal_level",
        value -> List.of("replica", "logical").contains(value.toLowerCase(Locale.ROOT)),
        "replica, logical",
        "there would be no standby");
    advise(
        "synchronized_standby_slots",
        value -> value.isBlank(),
        "none",
        "logical replication stops where one of these slots is missing, as after a role change");
    advise(
        "superuser_reserved_connections",
        value -> SettingValues.number(value).filter(number -> number < 2).isEmpty(),
        "2 or more",
        "the agent cannot log in when clients have all connections");
    Predicate<String> short5 = value -> isAtMost(value, "ms", LONGEST_READER);
    String reader = "a reader on a standby may keep it from taking over for as long";
    advise("max_standby_streaming_delay", short5, "0 to 5min", reader);
    advise("max_standby_archive_delay", short5, "0 to 5min", reader);
    advise(
        "checkpoint_timeout",
        value -> isAtMost(value, "s", LONGEST_CHECKPOINT),
        "at most 15min",
        "every start is a recovery, and may take as long");
    advise(
        "max_slot_wal_keep_size",
        value -> !value.strip().startsWith("-"),
        "a size",
        "a standby that is away fills the primary's disk");
    Predicate<String> notZero = value -> !SettingValues.same(value, "0");
    advise("wal_receiver_timeout", notZero, "a time", "a standby would not notice a cut link");
  }

  private static boolean isAtMost(String value, String unit, Duration most) {
    return SettingValues.time(value, unit).filter(time -> time.compareTo(most) <= 0).isPresent();
  }

  private static void advise(String name, Predicate<String> good, String allowed, String why) {
    add(name, new Advised(good, allowed), why);
  }

  private static void add(String name, Treatment treatment, String why) {
    add(name, treatment, Versions.ALL, why);
  }

  private static void add(String name, Treatment treatment, Versions versions, String why) {
    ALL.put(name, new ServerParameter(name, treatment, versions, why));
  }
}
