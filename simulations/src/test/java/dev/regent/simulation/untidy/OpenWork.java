package dev.regent.simulation.untidy;

import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** The sessions that hold the work open on one primary. They use no CPU time while they wait. */
final class OpenWork implements AutoCloseable {
  static final int SUBTRANSACTIONS = 300;
  static final int MULTIXACTS = 30;
  private static final int COPIED_ROWS = 4000;
  private static final int COPIED_ROW_BYTES = 1000;

  private final Client client;
  private final Server server;
  private final int number;
  private final List<Sql> sessions = new ArrayList<>();
  private final List<String> pids = new ArrayList<>();
  private final List<Ending> endings = new ArrayList<>();
  private final List<CompletableFuture<?>> blocked = new ArrayList<>();
  private final Map<Work, String> proofs = new EnumMap<>(Work.class);
  private final List<String> results = new ArrayList<>();
  private final Sql observer;

  private interface Ending {
    void run() throws SQLException;
  }

  /** The number marks the rows and names the objects, and must not be used twice. */
  OpenWork(Client client, Server server, int number) {
    this.client = client;
    this.server = server;
    this.number = number;
    this.observer = client.open(server, Client.DATABASE, Sql.Patience.USUAL);
  }

  /** Begins the work. It waits for no standby, so it also works while commits are blocked. */
  void begin(Set<Work> kinds) throws SQLException {
    observer.run(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'untidy'");
    for (Work kind : kinds) {
      String proof =
          switch (kind) {
            case SUBTRANSACTIONS -> subtransactions();
            case PREPARED -> Round.IS_PREPARED;
            case LONG_TRANSACTION -> longTransaction();
            case MULTIXACTS -> multixacts();
            case EXCLUSIVE_LOCK -> exclusiveLock();
            case COPY -> copy();
            case CREATE_INDEX -> createIndex();
            case CREATE_DATABASE -> createDatabase();
          };
      proofs.put(kind, proof);
    }
  }

  /** Returns a statement that runs another for each {@code i}, in a subtransaction of its own. */
  static String inSubtransactions(int count, String statement) {
    return """
    DO $$ BEGIN FOR i IN 1..%d LOOP
      BEGIN %s; EXCEPTION WHEN division_by_zero THEN NULL; END;
    END LOOP; END $$\
    """
        .formatted(count, statement);
  }

  private String subtransactions() throws SQLException {
    Sql sql = transaction(inSubtransactions(SUBTRANSACTIONS, mark(Work.SUBTRANSACTIONS, "i")));
    expect(Work.SUBTRANSACTIONS, SUBTRANSACTIONS);
    String ids = sql.value("SELECT array_agg(xmin) FROM marks WHERE work = 'SUBTRANSACTIONS'");
    return """
    SELECT count(DISTINCT id) = %d FROM unnest('%s'::bigint[]) id
      WHERE txid_status(id) = 'in progress'\
    """
        .formatted(SUBTRANSACTIONS, ids);
  }

  private String longTransaction() throws SQLException {
    transaction(
        "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; " + mark(Work.LONG_TRANSACTION, "1"));
    expect(Work.LONG_TRANSACTION, 1);
    return lastSessionHas("backend_xid IS NOT NULL AND backend_xmin IS NOT NULL");
  }

  /** Each row gets a multixact of its own, whose second member decides what is visible. */
  private String multixacts() throws SQLException {
    transaction("SELECT FROM shared FOR KEY SHARE");
    transaction(
        inSubtransactions(
            MULTIXACTS, "UPDATE shared SET opening = %d WHERE n = i".formatted(number)));
    expect(Work.MULTIXACTS, MULTIXACTS);
    return """
    SELECT count(DISTINCT xmax::text) = %d AND count(*) = 2 * %1$d
      FROM shared, pg_get_multixact_members(xmax)
      WHERE txid_status(xid::text::bigint) = 'in progress'\
    """
        .formatted(MULTIXACTS);
  }

  private String exclusiveLock() throws SQLException {
    transaction("TRUNCATE locked; " + mark(Work.EXCLUSIVE_LOCK, "1"));
    expect(Work.EXCLUSIVE_LOCK, 1);
    return """
    SELECT count(*) = 1 FROM pg_locks WHERE relation = 'locked'::regclass
      AND mode = 'AccessExclusiveLock' AND granted AND pid = %s\
    """
        .formatted(pids.getLast());
  }

  /**
   * The server holds back the last few rows, so the proof asks for nine tenths of the bytes. It
   * counts them in the WAL, because the table does not grow if it has been vacuumed.
   */
  private String copy() throws SQLException {
    Sql sql = session();
    String start = sql.value("SELECT pg_current_wal_insert_lsn()");
    CopyIn copy =
        sql.connection().unwrap(PGConnection.class).getCopyAPI().copyIn("COPY marks FROM STDIN");
    String filler = "x".repeat(COPIED_ROW_BYTES);
    for (int row = 0; row < COPIED_ROWS; row++) {
      byte[] line =
          "COPY\t%d\t%d\t%s\n".formatted(number, row, filler).getBytes(StandardCharsets.UTF_8);
      copy.writeToCopy(line, 0, line.length);
    }
    copy.flushCopy();
    endings.add(copy::endCopy);
    expect(Work.COPY, COPIED_ROWS);
    return lastSessionHas(
        "state = 'active' AND backend_xid IS NOT NULL AND pg_current_wal_insert_lsn() - '%s' > %d"
            .formatted(start, COPIED_ROWS * COPIED_ROW_BYTES / 10 * 9));
  }

  /** The statement has committed its invalid index, and waits for a writer of the table. */
  private String createIndex() throws SQLException {
    transaction("UPDATE indexed SET value = -value WHERE n = 1");
    block("CREATE INDEX CONCURRENTLY %s ON indexed (value)".formatted(name()));
    return lastSessionHas(
        """
        wait_event = 'virtualxid'
          AND (SELECT NOT indisvalid FROM pg_index WHERE indexrelid = to_regclass('%s'))\
        """
            .formatted(name()));
  }

  /** The statement has written its row of pg_database, and waits for a lock on the owner. */
  private String createDatabase() throws SQLException {
    Sql gate = session();
    gate.run("BEGIN; SET LOCAL synchronous_commit = local; CREATE ROLE %s; END".formatted(name()));
    gate.run("BEGIN; DROP ROLE " + name());
    endings.add(() -> gate.run("ROLLBACK"));
    block("CREATE DATABASE %s OWNER %1$s TEMPLATE template0".formatted(name()));
    return lastSessionHas("wait_event = 'object' AND backend_xid IS NOT NULL");
  }

  private Sql session() throws SQLException {
    Sql sql = client.open(server);
    sessions.add(sql);
    sql.run("SET application_name = untidy");
    pids.add(sql.value("SELECT pg_backend_pid()"));
    return sql;
  }

  private Sql transaction(String statements) throws SQLException {
    Sql sql = session();
    sql.run("BEGIN; " + statements);
    endings.add(() -> sql.run("COMMIT"));
    return sql;
  }

  private void block(String statement) throws SQLException {
    Sql sql = session();
    sql.connection().setNetworkTimeout(Runnable::run, 0);
    blocked.add(
        CompletableFuture.runAsync(
            () -> {
              try {
                sql.run(statement);
              } catch (SQLException failed) {
                throw new CompletionException(failed);
              }
            },
            work -> Thread.ofPlatform().daemon().start(work)));
  }

  private String mark(Work kind, String row) {
    return "INSERT INTO marks VALUES ('%s', %d, %s)".formatted(kind, number, row);
  }

  private void expect(Work kind, int rows) {
    results.add("%s %d %d".formatted(kind, number, rows));
  }

  private String lastSessionHas(String condition) {
    return "SELECT %s FROM pg_stat_activity WHERE pid = %s".formatted(condition, pids.getLast());
  }

  Server server() {
    return server;
  }

  /** Returns the name of the index and of the database that this work creates. */
  String name() {
    return Client.DATABASE + "_" + number;
  }

  /** Returns whether the server still has all sessions. This is much cheaper than the proofs. */
  boolean isAlive() throws SQLException {
    return blocked.stream().noneMatch(CompletableFuture::isDone)
        && observer.isTrue(
            "SELECT count(*) = %d FROM pg_stat_activity WHERE pid = ANY ('{%s}')"
                .formatted(pids.size(), String.join(",", pids)));
  }

  /** Returns the kinds of work that another session does not see as open. */
  List<Work> unproven() throws SQLException {
    List<Work> kinds = new ArrayList<>();
    for (Map.Entry<Work, String> proof : proofs.entrySet()) {
      if (!observer.isTrue(proof.getValue())) {
        kinds.add(proof.getKey());
      }
    }
    return kinds;
  }

  /** Commits everything, and returns a line "KIND OPENING ROWS" for each kind that wrote rows. */
  List<String> commit() throws SQLException {
    for (Ending ending : endings) {
      ending.run();
    }
    for (CompletableFuture<?> statement : blocked) {
      statement.orTimeout(5, TimeUnit.MINUTES).join();
    }
    return results;
  }

  @Override
  public void close() {
    sessions.forEach(Sql::abort);
    observer.abort();
  }
}
