package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.engine.postgres.upgrade.Statistics;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the subscriptions with which the copy ({@link CopyServer}) on the primary's node follows
 * the live server, one for each database.
 *
 * @param switches the number of switches between the two major versions so far. Each switch gets
 *     new subscriptions.
 */
record Subscriber(CopyServer copy, int switches) {
  private static final Logger LOG = LoggerFactory.getLogger(Subscriber.class);
  private static final Duration LIMIT = Duration.ofDays(7);
  private static final int FIRST_THAT_STREAMS_BY_DEFAULT = 18;
  private static final String OWN =
      " FROM pg_subscription WHERE subname ~ '^regent_upgrade_' AND subdbid ="
          + " (SELECT oid FROM pg_database WHERE datname = current_database())";

  String name() {
    return "regent_upgrade_" + switches;
  }

  /** Creates or enables the subscriptions, and drops those of earlier switches on both servers. */
  void subscribe() throws JobFailed {
    Databases copies = new Databases(copy.server());
    for (String database : copies.names()) {
      try (SqlSession live = new Databases(copy.live()).open(database);
          SqlSession own = copies.openWithoutTriggers(database)) {
        dropAllBut(live, "");
        pinSettings(live, own);
        if (!dropAllBut(own, name())) {
          create(own, database, live.value("SELECT start_lsn FROM regent_upgrade.state"));
        }
        own.run("ALTER SUBSCRIPTION ? ENABLE", Sql.identifier(name()));
      }
    }
  }

  /**
   * Overrides local_preload_libraries for the WAL senders of each database in which the owner has
   * set that parameter, because those libraries can keep a WAL sender from starting. {@link
   * #subscribe} does the same, but an owner can set the parameter later.
   */
  void overrideLibraries() throws JobFailed {
    Databases live = new Databases(copy.live());
    for (String database : live.column(TextSettings.WITH_LIBRARIES)) {
      try (SqlSession session = live.open(database)) {
        var _ = TextSettings.pinSender(session);
      }
    }
  }

  /**
   * Stores on both servers the settings that decide how replicated values are converted to text and
   * back ({@link TextSettings}). If they have changed, it restarts the apply worker, because a
   * running subscription reads them only when it reconnects.
   */
  private static void pinSettings(SqlSession live, SqlSession own) throws JobFailed {
    boolean hasSenderChanged = TextSettings.pinSender(live);
    if (TextSettings.pinReceiver(own) || hasSenderChanged) {
      own.run(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_subscription WHERE subid IN (SELECT oid"
              + OWN
              + ")");
    }
  }

  /**
   * Creates a disabled subscription that begins at the LSN {@code start}. The copy has every
   * transaction that was committed before that LSN, and no later one.
   */
  private void create(SqlSession own, String database, String start) throws JobFailed {
    if (switches == 0) {
      new Statistics(copy.server(), database)
          .collect()
          .ifPresent(
              remedy -> LOG.warn("The copy lacks some statistics; after the switch, {}", remedy));
    }
    own.runWithin(
        LIMIT,
        "CREATE SUBSCRIPTION ? CONNECTION ? PUBLICATION regent_upgrade"
            + " WITH (copy_data = false, create_slot = false, enabled = false, slot_name = ??);"
            + " SELECT pg_replication_origin_advance('pg_' || oid, ?)"
            + OWN,
        Sql.identifier(name()),
        new Publisher(copy.live()).conninfo(RolePasswords.SUPERUSER_ROLE, database),
        Publisher.slot(switches, database),
        copy.directory().major() >= FIRST_THAT_STREAMS_BY_DEFAULT
            ? Sql.of(", streaming = off")
            : Sql.of(""),
        Lsn.parse(start));
  }

  /**
   * Drops the upgrade's subscriptions in one database except {@code kept}, and returns whether
   * {@code kept} exists.
   */
  static boolean dropAllBut(SqlSession session, String kept) throws JobFailed {
    List<String> names = session.rows("SELECT subname" + OWN).stream().map(List::getFirst).toList();
    for (String name : names) {
      if (!name.equals(kept)) {
        Sql other = Sql.identifier(name);
        session.run(
            "ALTER SUBSCRIPTION ? DISABLE; ALTER SUBSCRIPTION ? SET (slot_name = NONE)",
            other,
            other);
        session.run("DROP SUBSCRIPTION ?", other);
      }
    }
    return names.contains(kept);
  }
}
