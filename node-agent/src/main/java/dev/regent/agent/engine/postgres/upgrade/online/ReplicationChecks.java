package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.archive.RestoreCommand;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.engine.postgres.upgrade.FunctionChecks;
import dev.regent.agent.engine.postgres.upgrade.UpgradeSurvey;
import dev.regent.agent.engine.postgres.upgrade.lists.Cursors;
import dev.regent.agent.engine.postgres.upgrade.lists.FewNames;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the obstacles to an online upgrade: objects that logical replication cannot carry
 * completely, and settings or resources that this node lacks for it.
 */
public record ReplicationChecks(ServerContext server) {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
  private static final int FIRST_THAT_APPLIES_AS_OWNER = 16;
  private static final String UNDEFINED_FUNCTION = "42883";

  /**
   * The spare WAL senders that are required beyond one for each database. pg_basebackup takes two,
   * and Regent needs some for itself.
   */
  private static final int SPARE_SENDERS = 3;

  private static final String TABLES =
      "SELECT c.oid::regclass FROM pg_class c WHERE relkind = 'r' AND relpersistence = 'p'"
          + " AND c.oid >= 16384 AND ";
  private static final String IDENTITY_INDEX =
      "SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate AND CASE"
          + " relreplident WHEN 'i' THEN indisreplident WHEN 'n' THEN false ELSE indisprimary END";

  /** Adds the online method's findings to those of an upgrade in place. */
  public UpgradeSurvey addTo(UpgradeSurvey survey, int to) throws JobFailed, IOException {
    List<String> obstacles = new ArrayList<>(survey.obstacles());
    List<String> notes = new ArrayList<>(survey.notes());
    obstacles.addAll(ofNode(to));
    if (databases().column("SELECT pg_is_in_recovery()").contains("f")) {
      obstacles.addAll(ofSettings());
      obstacles.addAll(ofDatabases());
      obstacles.addAll(new FunctionChecks(server).obstaclesToReplication());
      notes.addAll(notes());
    }
    return new UpgradeSurvey(survey.checksums(), obstacles, notes, survey.pause());
  }

  private List<String> ofNode(int to) throws JobFailed, IOException {
    List<String> found =
        new ArrayList<>(new CopyDirectory(server, to).lackOfSpace().stream().toList());
    restoreCommand().ifPresent(found::add);
    int port =
        PostgresSettings.shifted(server.settings().endpoint(), CopyServer.PORT_OFFSET).port();
    try (var _ = new ServerSocket(port)) {
      server.peers().now().forEach(peer -> blockedPort(peer).ifPresent(found::add));
    } catch (IOException taken) {
      found.add(
          "the copy needs port %d, which is in use; stop the program that uses it".formatted(port));
    }
    return found;
  }

  /**
   * Returns an obstacle if restore_command is set. The two versions give their WAL files the same
   * names, so recovery could fetch the wrong version's file.
   */
  Optional<String> restoreCommand() throws JobFailed {
    return databases().column(RestoreCommand.CONFIGURED).stream()
        .filter(command -> !command.isEmpty())
        .findFirst()
        .map(_ ->
            "restore_command could fetch the other version's WAL; remove that setting until the"
                + " upgrade has ended");
  }

  /**
   * Returns an obstacle if the port of a peer's copy cannot be reached. Nothing listens there yet,
   * so a refused connection counts as success: it shows that no firewall drops the packets.
   */
  private static Optional<String> blockedPort(PostgresSettings.Peer peer) {
    Endpoint copy = PostgresSettings.shifted(peer.endpoint(), CopyServer.PORT_OFFSET);
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(copy.host(), copy.port()), (int) CONNECT_LIMIT.toMillis());
      return Optional.empty();
    } catch (ConnectException refused) {
      return Optional.empty();
    } catch (IOException blocked) {
      return Optional.of(
          "port %d of %s cannot be reached; open it in the firewall for the data nodes"
              .formatted(copy.port(), peer.node()));
    }
  }

  private List<String> ofSettings() throws JobFailed {
    List<String> found = new ArrayList<>();
    try (SqlSession session = server.sessions().fresh()) {
      if (!session.value("SHOW hba_file").equals(server.layout().hba().toString())) {
        found.add(
            "PostgreSQL has been running since before Regent took it over, so Regent cannot close"
                + " it to clients; run regent restart once the cluster is redundant");
      }
      if (!session.value("SHOW wal_level").equals("logical")) {
        found.add(remedy("logical replication is off", "wal_level", "logical"));
      }
      if (!session.value("SHOW max_prepared_transactions").equals("0")) {
        found.add(
            remedy(
                "a prepared transaction could not follow a switch",
                "max_prepared_transactions",
                0));
      }
      found.addAll(ofLimits(session));
    }
    return found;
  }

  private List<String> ofLimits(SqlSession session) throws JobFailed {
    int databases = databases().names().size();
    List<String> found = new ArrayList<>();
    Map<String, Integer> needs =
        new TreeMap<>(
            Map.of(
                "max_replication_slots",
                    databases
                        + 1
                        + count(session.value("SELECT count(*) FROM pg_replication_slots")),
                "max_wal_senders",
                    databases
                        + SPARE_SENDERS
                        + count(session.value("SELECT count(*) FROM pg_stat_replication")),
                // While Regent switches the clients to the other version, it holds a session of its
                // own in each database.
                "max_connections",
                    databases
                        + count(
                            session.value(
                                "SELECT count(*) FROM pg_stat_activity WHERE"
                                    + " backend_type = 'client backend'")),
                "max_worker_processes", databases + 1));
    for (var need : needs.entrySet()) {
      if (count(session.value("SELECT current_setting(?)", need.getKey())) < need.getValue()) {
        found.add(
            remedy(
                "%s is too low for %d databases".formatted(need.getKey(), databases),
                need.getKey(),
                need.getValue()));
      }
    }
    return found;
  }

  private static int count(String digits) {
    return Integer.parseInt(digits);
  }

  private static String remedy(String why, String setting, Object value) {
    return "%s; run regent settings set %s=%s, and then regent restart --pending"
        .formatted(why, setting, value);
  }

  /** Returns the obstacles in the primary's databases. */
  List<String> ofDatabases() throws JobFailed {
    List<String> found = new ArrayList<>();
    for (String database : databases().names()) {
      try (SqlSession session = databases().open(database)) {
        Stream.of(ofIdentities(session), ofTriggers(session), ofOtherObjects(session))
            .flatMap(List::stream)
            .forEach(text ->
                found.add(Quote.forMessage("in the database %s, %s".formatted(database, text))));
      }
    }
    return found;
  }

  private static List<String> ofIdentities(SqlSession session) throws JobFailed {
    return Stream.of(
            FewNames.of(
                    session,
                    Sql.of(TABLES + "relreplident <> 'f' AND NOT EXISTS (" + IDENTITY_INDEX + ")"))
                .map(names ->
                    ("the tables %s have no replica identity; add a primary"
                                + " key that is not deferrable,")
                            .formatted(names)
                        + " or run ALTER TABLE ... REPLICA IDENTITY FULL"),
            incomparable(session)
                .map(names ->
                    ("the tables %s have no primary key, and a column"
                                + " whose values cannot be compared,")
                            .formatted(names)
                        + " such as json; add a primary key"),
            FewNames.of(
                    session,
                    Sql.of(
                        TABLES
                            + "EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND"
                            + " attgenerated <> '' AND (relreplident = 'f' OR EXISTS ("
                            + IDENTITY_INDEX
                            + " AND attnum = ANY (indkey))))"))
                .map(names ->
                    ("the replica identity of the tables %s has a"
                            + " generated column; choose another one")
                        .formatted(names)))
        .flatMap(Optional::stream)
        .toList();
  }

  /**
   * Lists the tables in which the subscriber could not find a row to update or delete. A table
   * without a key is searched by comparing all columns, which fails if a column's type has no
   * equality operator.
   */
  private static Optional<String> incomparable(SqlSession session) throws JobFailed {
    FewNames found = new FewNames();
    Sql tables =
        Sql.of(
            "SELECT c.oid::regclass, nspname, relname FROM pg_class c JOIN pg_namespace n"
                + " ON n.oid = relnamespace WHERE relkind = 'r' AND relpersistence = 'p'"
                + " AND relreplident = 'f' AND NOT EXISTS ("
                + IDENTITY_INDEX
                + ") ORDER BY 2, 3");
    Cursors.forEachRow(
        session,
        tables,
        table -> {
          try {
            // PREPARE looks for the operators, but runs no function of the table's owner.
            session.run(
                "PREPARE probe AS SELECT DISTINCT * FROM ONLY ?.?; DEALLOCATE probe",
                Sql.identifier(table.get(1)),
                Sql.identifier(table.get(2)));
          } catch (JobFailed.Sql refused) {
            if (!refused.state().equals(UNDEFINED_FUNCTION)) {
              throw refused;
            }
            found.add(table.getFirst());
          }
        });
    return found.text();
  }

  private static List<String> ofTriggers(SqlSession session) throws JobFailed {
    return Stream.of(
            FewNames.of(
                    session,
                    Sql.of(
                        TABLES
                            + "EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgenabled"
                            + " IN ('A', 'R'))"))
                .map(names ->
                    ("the tables %s have triggers that would also fire on"
                                + " the copy; run ALTER TABLE ...")
                            .formatted(names)
                        + " ENABLE TRIGGER without ALWAYS or REPLICA"),
            FewNames.of(session, Sql.of(TABLES + "relrowsecurity AND relforcerowsecurity"))
                .map(names ->
                    ("the tables %s force row-level security, which stops a"
                                + " subscriber; run ALTER TABLE")
                            .formatted(names)
                        + " ... NO FORCE ROW LEVEL SECURITY"))
        .flatMap(Optional::stream)
        .toList();
  }

  private static List<String> ofOtherObjects(SqlSession session) throws JobFailed {
    List<String> found = new ArrayList<>();
    if (hasLargeObjects(session)) {
      found.add(
          "there are large objects, which are not replicated; upgrade in place, without --online");
    }
    if (session.isTrue(
        "SELECT count(*) > 0 FROM pg_namespace WHERE nspname = 'regent_upgrade'"
            + " AND nspowner <> session_user::text::regrole")) {
      found.add("the schema regent_upgrade exists, and Regent needs that name; rename the schema");
    }
    return found;
  }

  static boolean hasLargeObjects(SqlSession session) throws JobFailed {
    return session.isTrue("SELECT EXISTS (SELECT FROM pg_largeobject_metadata)");
  }

  private List<String> notes() throws JobFailed {
    List<String> notes =
        new ArrayList<>(
            List.of(
                "schemas cannot be changed, and materialized views cannot be refreshed, until the"
                    + " upgrade has ended"));
    if (Versions.of(server.layout()) < FIRST_THAT_APPLIES_AS_OWNER
        && databases()
                .sum(
                    "SELECT count(*) FROM pg_proc JOIN pg_roles r ON r.oid = proowner WHERE NOT"
                        + " rolsuper")
            > 0) {
      notes.add(
          "PostgreSQL before 16 applies replicated changes as a superuser, so the functions of"
              + " ordinary roles in indexes and constraints run with a superuser's rights in the"
              + " copy");
    }
    if (!server.files().exists(server.layout().archiveSettings())
        && !databases().column("SHOW archive_mode").contains("off")) {
      notes.add(
          "your archive_command will receive the WAL of whichever version serves; take a new base"
              + " backup after each switch");
    }
    return notes;
  }

  private Databases databases() {
    return new Databases(server);
  }
}
