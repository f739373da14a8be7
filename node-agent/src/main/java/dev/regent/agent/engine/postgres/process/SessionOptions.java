package dev.regent.agent.engine.postgres.process;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The options with which Regent and the programs that it starts connect to PostgreSQL.
 *
 * <p>A database's owner, who need not be a superuser, can change the settings of all sessions in
 * that database. A connection's options override such settings, and those of the server and the
 * role. Regent therefore sends its own value for each setting that can refuse or end a session, or
 * change what Regent's statements mean. Settings that affect only speed stay as they are. If a
 * caller appends an option of the same name, the caller's value applies.
 *
 * <p>The options for one major version are valid in all later ones, because pg_upgrade uses them
 * for both of its servers.
 */
public final class SessionOptions {
  public static final String NO_LIBRARIES = " -c session_preload_libraries=";

  private static final Pattern CLIENT =
      Pattern.compile(
          "(/.*/)?(psql|pg_(amcheck|dump|dumpall|restore|rewind|upgrade)|vacuumdb|pgbackrest)");

  /** A setting and its value, with the first major version that has the setting. */
  private record Pin(String setting, int since) {
    Pin(String setting) {
      this(setting, 0);
    }
  }

  /**
   * The settings that Regent overrides because a database's owner could otherwise use them to
   * refuse, end or stall a session.
   */
  private static final List<Pin> PINNED =
      List.of(
          new Pin("role=none"),
          new Pin("local_preload_libraries="),
          new Pin("statement_timeout=0"),
          new Pin("lock_timeout=0"),
          new Pin("idle_in_transaction_session_timeout=0"),
          new Pin("idle_session_timeout=0", 14),
          new Pin("transaction_timeout=0", 17),
          new Pin("tcp_user_timeout=0"),
          new Pin("exit_on_error=off"),
          new Pin("default_transaction_read_only=off"),
          new Pin("default_transaction_deferrable=off"),
          new Pin("default_transaction_isolation=read committed"));

  /**
   * The settings that affect what Regent's statements and their results mean. The encoding
   * SQL_ASCII turns conversion off, so every database's text stays as it is.
   */
  private static final String MEANING =
      " -c search_path=pg_catalog -c row_security=on -c synchronous_commit=local"
          + " -c default_tablespace= -c default_table_access_method=heap"
          + " -c client_encoding=SQL_ASCII -c DateStyle=ISO,MDY -c IntervalStyle=postgres"
          + " -c bytea_output=hex -c extra_float_digits=3 -c xmloption=content -c array_nulls=on"
          + " -c standard_conforming_strings=on -c transform_null_equals=off"
          + " -c quote_all_identifiers=off -c client_min_messages=warning -c jit=off"
          + " -c debug_print_parse=off -c debug_print_rewritten=off -c debug_print_plan=off";

  private SessionOptions() {}

  /**
   * Returns the settings, as {@code name=value}, that keep a session running whatever a database's
   * owner has set. For a session to which Regent cannot pass options, the caller must store these
   * settings with ALTER ROLE.
   */
  public static List<String> pinned(int major) {
    return PINNED.stream().filter(pin -> pin.since() <= major).map(Pin::setting).toList();
  }

  /** Returns the options that every role may send. */
  public static String forAnyRole(int major) {
    return pinned(major).stream()
            .map(setting -> "-c " + setting.replace(" ", "\\ "))
            .collect(Collectors.joining(" "))
        + MEANING
        + (major >= 19 ? " -c debug_print_raw_parse=off" : "");
  }

  /**
   * Returns the options for a superuser. They also select English messages, and disable session
   * preload libraries and login triggers, which could make the login fail.
   */
  public static String forSuperuser(int major) {
    return forAnyRole(major)
        + " -c lc_messages=C"
        + NO_LIBRARIES
        + (major >= 17 ? " -c event_triggers=off" : "");
  }

  /**
   * Returns whether a command runs a client of a database, possibly through env or nice. A server
   * or an operator's script must not inherit the options, because its connections are not Regent's.
   */
  static boolean areNeededBy(List<String> command) {
    return command.stream().anyMatch(word -> CLIENT.matcher(word).matches());
  }
}
