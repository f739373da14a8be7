package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.UserSlot;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.engine.postgres.upgrade.lists.FewNames;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Manages the objects that an online upgrade keeps in each database of a server: a publication of
 * all tables, event triggers that block schema changes, and a one-row table that carries sequence
 * values and markers to the copy ({@link CopyServer}). A marker is a random value whose arrival
 * shows that the copy has all earlier commits. The copy inherits all of these objects, so either
 * version can publish.
 *
 * <p>A switch moves the clients from one major version to the other. Switches are numbered, and
 * each has its own replication slots.
 */
record Publisher(ServerContext server) {
  /**
   * The time limit for creating a slot, and for CONCURRENTLY statements to finish. It is long,
   * because creating a slot waits for every running transaction.
   */
  private static final Duration SLOT_LIMIT = Duration.ofHours(1);

  private static final Duration STEP = Duration.ofMillis(200);

  /**
   * Creates the upgrade's objects in one database. The triggers act only while the upgrade's
   * replication slots exist, so they never block DDL on a restored backup.
   *
   * <p>DDL on temporary objects stays allowed. Most statements are therefore refused only at their
   * end, when it is known whether their objects are temporary, and are then rolled back. A rollback
   * cannot undo a statement that commits in steps or acts on another server, so those statements
   * are refused at their start.
   */
  private static final String OBJECTS =
      """
      CREATE SCHEMA regent_upgrade;
      CREATE TABLE regent_upgrade.state (
        id boolean PRIMARY KEY, marker text, sequences json, start_lsn pg_lsn);
      INSERT INTO regent_upgrade.state VALUES (true);
      CREATE FUNCTION regent_upgrade.sequences() RETURNS json
      LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
      DECLARE
        name text;
        one json;
        list json[] := '{}';
      BEGIN
        FOR name IN SELECT oid::regclass FROM pg_class WHERE relkind = 'S' AND relpersistence = 'p'
        LOOP
          EXECUTE format('SELECT json_build_array($1, last_value, is_called) FROM %s', name)
            INTO one USING name;
          list := array_append(list, one);
        END LOOP;
        RETURN array_to_json(list);
      END $$;
      CREATE FUNCTION regent_upgrade.block_ddl() RETURNS event_trigger
      LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
      BEGIN
        IF session_user = 'regent' OR tg_tag = 'REINDEX' OR NOT EXISTS (
            SELECT FROM pg_replication_slots WHERE starts_with(slot_name, 'regentupgrade_')) THEN
          RETURN;
        ELSIF tg_tag IN ('ALTER TABLE', 'CREATE INDEX', 'DROP INDEX')
            AND current_query() ~* '[[:<:]]concurrently[[:>:]]' THEN
          PERFORM WHERE tg_event = 'ddl_command_start';
        ELSIF tg_event = 'ddl_command_start' THEN
          PERFORM WHERE tg_tag ~ 'SUBSCRIPTION|^REFRESH';
        ELSIF tg_event = 'sql_drop' THEN
          PERFORM FROM pg_event_trigger_dropped_objects() WHERE original AND NOT is_temporary;
        ELSE
          PERFORM FROM pg_event_trigger_ddl_commands() WHERE schema_name IS DISTINCT FROM 'pg_temp';
        END IF;
        IF FOUND THEN
          RAISE '% is not allowed during an online upgrade of PostgreSQL', tg_tag
            USING ERRCODE = 'object_not_in_prerequisite_state',
              DETAIL = 'Logical replication does not carry changes of the schema.',
              HINT = 'First end the upgrade with regent upgrade-postgres --finish or --abort.';
        END IF;
      END $$;
      CREATE EVENT TRIGGER regent_upgrade_start ON ddl_command_start
        EXECUTE FUNCTION regent_upgrade.block_ddl();
      CREATE EVENT TRIGGER regent_upgrade_ddl ON ddl_command_end
        EXECUTE FUNCTION regent_upgrade.block_ddl();
      CREATE EVENT TRIGGER regent_upgrade_drop ON sql_drop
        EXECUTE FUNCTION regent_upgrade.block_ddl();
      ALTER EVENT TRIGGER regent_upgrade_start ENABLE ALWAYS;
      ALTER EVENT TRIGGER regent_upgrade_ddl ENABLE ALWAYS;
      ALTER EVENT TRIGGER regent_upgrade_drop ENABLE ALWAYS;
      CREATE PUBLICATION regent_upgrade FOR ALL TABLES
      """;

  /**
   * Returns the name of the replication slot that a database uses from switch number {@code
   * switches} until the next switch.
   */
  static String slot(int switches, String database) {
    return UserSlot.OF_UPGRADE
        + switches
        + "_"
        + UUID.nameUUIDFromBytes(database.getBytes(StandardCharsets.UTF_8))
            .toString()
            .replace("-", "");
  }

  /** Returns the connection string with which a program on this node reaches the server. */
  String conninfo(String role, String database) {
    return "%s dbname=%s user=%s passfile=%s sslmode=disable"
        .formatted(
            Quote.hostAndPort(server.sessions().own()),
            Quote.conninfo(database),
            role,
            Quote.conninfo(server.layout().passfile().toString()));
  }

  /** Creates the objects, in place of any that a restored backup has brought along. */
  void install() throws JobFailed {
    uninstall();
    for (String database : databases().names()) {
      try (SqlSession session = databases().open(database)) {
        session.run(OBJECTS);
      }
    }
  }

  /** Creates the replication slots that are used after switch number {@code switches}. */
  void createSlots(int switches) throws JobFailed {
    for (String database : databases().names()) {
      try (SqlSession session = databases().open(database)) {
        session.run("SET lock_timeout = 0");
        session.runWithin(
            SLOT_LIMIT,
            "SELECT pg_create_logical_replication_slot(?, 'pgoutput')",
            slot(switches, database));
      }
    }
  }

  /**
   * Waits for the CONCURRENTLY statements that began before the event triggers were turned on, and
   * that the triggers therefore did not refuse. It also waits for any statement of that age whose
   * text is truncated in pg_stat_activity, because the missing part could contain that keyword.
   */
  void awaitConcurrentStatements() throws JobFailed, IOException {
    try (SqlSession session = databases().open()) {
      Sql running =
          Sql.of(
              """
              SELECT pid FROM pg_stat_activity WHERE xact_start IS NOT NULL
                AND usename <> session_user
                AND extract(epoch FROM query_start) < ? AND (query ~* '[[:<:]]concurrently[[:>:]]'
                  OR octet_length(query) + 4
                    >= pg_size_bytes(current_setting('track_activity_query_size')))
              """,
              session.value("SELECT extract(epoch FROM now())"));
      if (!server.waits().until(() -> session.rows(running).isEmpty(), STEP, SLOT_LIMIT)) {
        throw OnlineUpgrade.failed(
            ("the sessions %s may still be changing a schema; start the upgrade again"
                    + " when they have finished")
                .formatted(FewNames.of(session, running).orElse("that were running")));
      }
    }
  }

  /** Records the LSN from which a new subscription must receive changes. */
  void startAt(Lsn position) throws JobFailed {
    for (String database : databases().names()) {
      try (SqlSession session = databases().open(database)) {
        session.run("UPDATE regent_upgrade.state SET start_lsn = ?", position);
      }
    }
  }

  /**
   * Counts the replication slots for switch number {@code switches} that still have their WAL, and
   * those among them that are active.
   */
  SlotCount slots(int switches) throws JobFailed {
    try (SqlSession session = server.sessions().fresh()) {
      List<String> row =
          session.row(
              "SELECT count(*), count(*) FILTER (WHERE active) FROM pg_replication_slots s"
                  + " WHERE starts_with(slot_name, ?)"
                  + " AND to_json(s) ->> 'wal_status' IS DISTINCT FROM 'lost'",
              UserSlot.OF_UPGRADE + switches + "_");
      return new SlotCount(Integer.parseInt(row.get(0)), Integer.parseInt(row.get(1)));
    }
  }

  /** The result of {@link #slots}. */
  record SlotCount(int intact, int active) {}

  /** Drops the upgrade's slots, also in recovery, and returns whether none is left. */
  boolean dropSlots() throws JobFailed {
    try (SqlSession session = databases().open()) {
      session.run(
          "SELECT CASE WHEN active THEN pg_terminate_backend(active_pid)::text"
              + " ELSE pg_drop_replication_slot(slot_name)::text END"
              + " FROM pg_replication_slots WHERE starts_with(slot_name, ?)",
          UserSlot.OF_UPGRADE);
      return session.isTrue(
          "SELECT count(*) = 0 FROM pg_replication_slots WHERE starts_with(slot_name, ?)",
          UserSlot.OF_UPGRADE);
    }
  }

  /** Drops the objects. A user's schema of the same name stays. */
  void uninstall() throws JobFailed {
    for (String database : databases().names()) {
      try (SqlSession session = databases().open(database)) {
        Subscriber.dropAllBut(session, "");
        TextSettings.unpin(session);
        if (session.isTrue(
            "SELECT count(*) > 0 FROM pg_namespace WHERE nspname = 'regent_upgrade'"
                + " AND nspowner = session_user::text::regrole")) {
          // The commit is synchronous, because the standbys must have it before the ledger says
          // that the upgrade has ended.
          session.run(
              "SET synchronous_commit = on; DROP PUBLICATION IF EXISTS regent_upgrade;"
                  + " DROP SCHEMA regent_upgrade CASCADE");
        }
      }
    }
  }

  private Databases databases() {
    return new Databases(server);
  }
}
