package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.SessionOptions;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings for the logical replication of an online upgrade. With them, every value survives
 * its conversion to text and back (U10), and no setting of a database's owner can stop the
 * replication.
 *
 * <p>They are stored ("pinned") for Regent's role in each database, which overrides the settings of
 * the server, the database and the role. Options in the subscription's connection string would not
 * do: they reach only the WAL sender and not the apply worker, and some versions of PostgreSQL
 * replace them with their own.
 */
final class TextSettings {
  /**
   * The apply worker's settings, which decide how the sender's text is parsed. The receiver keeps
   * the user's other settings, such as the time zone, because it evaluates constraints and
   * generated columns with them.
   */
  private static final List<String> RECEIVER =
      List.of("IntervalStyle=postgres", "lc_monetary=C", "array_nulls=on", "xmloption=content");

  /**
   * The WAL sender's settings, which decide how values are printed. The list lacks search_path,
   * because PostgreSQL itself empties it on both sides.
   */
  private static final List<String> SENDER =
      List.of(
          "IntervalStyle=postgres",
          "lc_monetary=C",
          "DateStyle=iso",
          "TimeZone=UTC",
          "extra_float_digits=3",
          "bytea_output=hex");

  /**
   * The settings with which a database's owner could otherwise stop the sender or the receiver. The
   * list covers all versions of PostgreSQL.
   */
  private static final List<String> SESSION =
      Stream.concat(
              SessionOptions.pinned(Integer.MAX_VALUE).stream(),
              Stream.of("wal_sender_timeout=10min", "wal_receiver_timeout=10min"))
          .toList();

  private static final String NO_LIBRARIES = "local_preload_libraries=";

  /**
   * Selects the databases whose WAL senders would load the owner's local_preload_libraries. Apply
   * workers never do, and neither do WAL senders from PostgreSQL 15 on. Regent overrides that
   * setting with an empty list only in these databases, because pg_dump writes an invalid statement
   * for such an override.
   */
  static final String WITH_LIBRARIES =
      "SELECT datname FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase,"
          + " unnest(setconfig) line WHERE setrole = 0 AND datallowconn AND datconnlimit <> -2"
          + " AND line ~ '^local_preload_libraries=.'"
          + " AND current_setting('server_version_num')::int < 150000";

  private TextSettings() {}

  /** Pins the settings of future WAL senders, and returns whether any was not pinned yet. */
  static boolean pinSender(SqlSession session) throws JobFailed {
    List<String> wanted = new ArrayList<>(withSession(session, SENDER));
    if (session.isTrue("SELECT current_database() IN (" + WITH_LIBRARIES + ")")) {
      wanted.add(NO_LIBRARIES);
    }
    return store(session, wanted);
  }

  /** Pins the settings of future apply workers, and returns whether any was not pinned yet. */
  static boolean pinReceiver(SqlSession session) throws JobFailed {
    return store(session, withSession(session, RECEIVER));
  }

  /** Removes the settings from the session's database. */
  static void unpin(SqlSession session) throws JobFailed {
    var _ = store(session, List.of());
  }

  /** Makes this session print values as the sender does. */
  static void useIn(SqlSession session) throws JobFailed {
    for (String setting : SENDER) {
      session.run(assignment(setting));
    }
  }

  /**
   * Returns {@code settings} together with those of {@link #SESSION} that an owner can set in this
   * version of PostgreSQL.
   */
  private static List<String> withSession(SqlSession session, List<String> settings)
      throws JobFailed {
    List<List<String>> known =
        session.rows(
            "SELECT line FROM unnest(?) line WHERE split_part(line, '=', 1) IN"
                + " (SELECT name FROM pg_settings WHERE context = 'user' UNION SELECT 'role')",
            Sql.array(SESSION.stream().filter(one -> !one.equals(NO_LIBRARIES)).toList()));
    return Stream.concat(settings.stream(), known.stream().map(List::getFirst)).toList();
  }

  private static boolean store(SqlSession session, List<String> wanted) throws JobFailed {
    List<String> stored =
        session
            .rows(
                "SELECT unnest(setconfig) FROM pg_db_role_setting JOIN pg_database d"
                    + " ON d.oid = setdatabase WHERE datname = current_database()"
                    + " AND setrole = session_user::text::regrole")
            .stream()
            .map(List::getFirst)
            .toList();
    for (String setting : stored) {
      if (!wanted.contains(setting)
          && (SENDER.contains(setting)
              || RECEIVER.contains(setting)
              || SESSION.contains(setting))) {
        alterRole(session, Sql.of("RESET ?", name(setting)));
      }
    }
    for (String setting : wanted) {
      if (!stored.contains(setting)) {
        alterRole(session, assignment(setting));
      }
    }
    return !stored.containsAll(wanted);
  }

  private static void alterRole(SqlSession session, Sql action) throws JobFailed {
    session.run(
        "DO ?",
        Sql.of(
                "BEGIN EXECUTE format('ALTER ROLE SESSION_USER IN DATABASE %I %s',"
                    + " current_database(), ?); END",
                action.text())
            .text());
  }

  private static Sql assignment(String setting) {
    if (setting.equals(NO_LIBRARIES)) {
      // SET would take '' as the name of one library. The value is therefore taken from Regent's
      // own session, which has the empty list.
      return Sql.of("SET ? FROM CURRENT", name(setting));
    }
    return Sql.of("SET ? = ?", name(setting), setting.substring(setting.indexOf('=') + 1));
  }

  private static Sql name(String setting) {
    return Sql.identifier(setting.substring(0, setting.indexOf('=')));
  }
}
