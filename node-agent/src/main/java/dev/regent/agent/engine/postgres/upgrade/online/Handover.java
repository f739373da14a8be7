package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.auth.ClientAccess;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.primary.Switchover;
import dev.regent.agent.engine.postgres.recovery.UnloggedTables;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.sql.NodeSenders;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.PrimaryChecks;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.text.DurationFormat;
import dev.regent.protocol.text.MessageText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The primary's part when an online upgrade switches clients from one major version to the other.
 * It proves that the copies ({@link CopyServer}) on all data nodes have every change (U8).
 */
final class Handover implements Switchover.Drain, AutoCloseable {
  private static final Duration STEP = Duration.ofMillis(1);
  private static final Duration CHECKPOINT_LIMIT = Duration.ofMinutes(5);

  /** How long one step may take. During a switch, clients are waiting for it. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** The processes that can write and are not Regent's: clients, autovacuum, and extensions. */
  private static final String WRITERS =
      " FROM pg_stat_activity WHERE datid IS NOT NULL AND backend_type <> 'walsender'"
          + " AND usename IS DISTINCT FROM session_user";

  private final CopyServer copy;
  private final int switches;
  private final SessionPairs databases;

  /** The checksum of each database's objects from just before they were compared. */
  private final Map<String, String> compared = new TreeMap<>();

  /**
   * The next transaction ID that the live server must have when it stops. It allows for the
   * transactions of the last {@link #sendMarkers}, and for no other write.
   */
  private OptionalLong nextTransaction = OptionalLong.empty();

  Handover(CopyServer copy, int switches, SessionPairs databases) {
    this.databases = databases;
    this.copy = copy;
    this.switches = switches;
  }

  /** Connects to each database of the copy, on both servers. */
  static Handover open(CopyServer copy, int switches) throws JobFailed {
    return new Handover(copy, switches, new SessionPairs(copy, Runtime.getRuntime().maxMemory()));
  }

  /**
   * Writes a test change on the live server. Returns empty if it reaches the copies on all data
   * nodes quickly, and otherwise a message that says which copies are behind.
   */
  Optional<String> lag() throws JobFailed, IOException {
    return sendMarkers(false) ? unflushed() : Optional.of(behind());
  }

  private String behind() {
    return "the copy is more than %s behind; wait until it has caught up, or see %s"
        .formatted(DurationFormat.of(PATIENCE), copy.server().settings().logFile());
  }

  /**
   * Gives the copy the current role passwords, and returns the obstacles to a switch, each with its
   * remedy.
   */
  List<String> obstacles() throws JobFailed, IOException {
    List<String> found = new ArrayList<>(new PrimaryChecks(copy.live()).obstacles());
    found.addAll(new ReplicationChecks(copy.live()).ofDatabases());
    shared().copyPasswords();
    List<String> differences = new ArrayList<>(shared().ofSharedObjects());
    differences.addAll(localDifferences());
    describe(differences).ifPresent(found::add);
    lag().ifPresent(found::add);
    return found;
  }

  /**
   * Compares the objects of each database between the live server and the copy. A database is
   * skipped if an earlier comparison found no difference, and the live server's checksum of its
   * objects has not changed since.
   */
  private List<String> localDifferences() throws JobFailed {
    List<String> found = new ArrayList<>();
    for (String name : databases.names()) {
      try (var use = databases.use(name)) {
        String checksum = use.pair().checksumOfLocalObjects();
        if (!checksum.equals(compared.get(name))) {
          found.addAll(use.pair().ofLocalObjects());
        }
        if (found.isEmpty()) {
          compared.put(name, checksum);
        } else if (found.size() >= CatalogComparison.MAX_DIFFERENCES) {
          break;
        }
      }
    }
    return found;
  }

  private Optional<String> describe(List<String> differences) {
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the copy differs in %s; undo that change, or repeat it on the copy with %s"
                .formatted(
                    Quote.forMessage(MessageText.few(differences, ", ")), copy.psqlCommand()));
  }

  /**
   * Does the work of a switch that can be done before clients have to wait. It creates the
   * replication slots on the copy that a later switch back needs.
   */
  void prepare() throws JobFailed, IOException {
    new UnloggedTables(copy.server()).markOutdated();
    Publisher next = new Publisher(copy.server());
    next.dropSlots();
    next.createSlots(switches + 1);
    // The checkpoint gets its own session, because runWithin leaves a session with the usual short
    // timeout. The sessions that this class keeps open must retain their longer timeout, because
    // they later set the values of all sequences on the copy.
    try (SqlSession session = copy.server().sessions().fresh()) {
      session.runWithin(CHECKPOINT_LIMIT, "CHECKPOINT");
    }
    // The markers are test changes that show whether the copy keeps up. They also warm the caches
    // for the markers that are sent later, while clients wait.
    if (!sendMarkers(true)) {
      throw OnlineUpgrade.failed(behind());
    }
  }

  @Override
  public void afterClose() throws JobFailed, IOException {
    try {
      drain();
    } catch (JobFailed | IOException failed) {
      new ClientAccess(copy.live()).open();
      throw OnlineUpgrade.failed(Failure.describe(failed));
    } finally {
      close();
    }
    copy.server().processes().signalPostmaster(Libc.SIGINT);
  }

  private void drain() throws JobFailed, IOException {
    SqlSession live = shared().live();
    if (!copy.server()
        .waits()
        .until(
            () -> live.isTrue("SELECT count(pg_terminate_backend(pid)) = 0" + WRITERS),
            STEP,
            PATIENCE)) {
      throw OnlineUpgrade.failed("some sessions did not end within " + DurationFormat.of(PATIENCE));
    }
    long first = Long.parseLong(live.value("SELECT txid_snapshot_xmin(txid_current_snapshot())"));
    List<String> differences = new ArrayList<>(shared().ofSharedObjects());
    differences.addAll(localDifferences());
    for (String name : databases.names()) {
      try (var use = databases.use(name)) {
        if (ReplicationChecks.hasLargeObjects(use.pair().live())) {
          differences.add("the large objects of " + name);
        }
      }
    }
    OnlineUpgrade.requireNone(describe(differences).stream().toList());
    if (!sendMarkers(true)) {
      throw OnlineUpgrade.failed(behind());
    }
    for (String name : databases.names()) {
      try (var use = databases.use(name)) {
        use.pair()
            .copy()
            .run(
                "SELECT count(setval((one ->> 0)::regclass, (one ->> 1)::bigint, (one ->>"
                    + " 2)::boolean)) FROM regent_upgrade.state, "
                    + "json_array_elements(sequences) one;"
                    + " UPDATE regent_upgrade.state SET sequences = NULL, start_lsn ="
                    + " pg_current_wal_insert_lsn(); ALTER SUBSCRIPTION ? DISABLE",
                Sql.identifier(new Subscriber(copy, switches).name()));
      }
    }
    OnlineUpgrade.requireNone(unflushed().stream().toList());
    nextTransaction = OptionalLong.of(first + databases.names().size());
  }

  /**
   * Commits a random marker value in each database of the live server, and returns whether all
   * markers reach the copy in time.
   */
  private boolean sendMarkers(boolean withSequences) throws JobFailed, IOException {
    String marker = UUID.randomUUID().toString();
    for (String name : databases.names()) {
      try (var use = databases.use(name)) {
        use.pair()
            .live()
            .run(
                "UPDATE regent_upgrade.state SET marker = ?, sequences = ?",
                marker,
                withSequences ? Sql.of("regent_upgrade.sequences()") : Sql.of("NULL"));
      }
    }
    for (String name : databases.names()) {
      try (var use = databases.use(name)) {
        if (!copy.server()
            .waits()
            .until(
                () ->
                    use.pair().copy().isTrue("SELECT marker = ? FROM regent_upgrade.state", marker),
                STEP,
                PATIENCE)) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Waits briefly until the standbys' copies have flushed all WAL that this copy has flushed.
   * Returns a message that names those that have not.
   */
  private Optional<String> unflushed() throws JobFailed, IOException {
    SqlSession own = shared().copy();
    String position = own.value("SELECT pg_current_wal_flush_lsn()");
    List<String> missing =
        new ArrayList<>(
            copy.server().peers().now().stream().map(peer -> peer.node().name()).toList());
    Waits.Condition allFlushed =
        () -> {
          own.rows(
                  "SELECT application_name FROM pg_stat_replication WHERE flush_lsn >= ? AND ?",
                  position,
                  NodeSenders.IS_NODE)
              .forEach(row -> missing.remove(row.getFirst()));
          return missing.isEmpty();
        };
    return copy.server().waits().until(allFlushed, STEP, PATIENCE)
        ? Optional.empty()
        : Optional.of(
            "the copies on %s are missing or behind; regent status shows why"
                .formatted(String.join(", ", missing)));
  }

  /**
   * Fails if any transaction other than those of the last markers has written since the clients'
   * sessions were ended, because the copy may lack that write. Every transaction that writes takes
   * an ID, so the control file's next transaction ID reveals it.
   */
  @Override
  public void afterStop(ControlFile control) throws JobFailed {
    String expected =
        nextTransaction.stream()
            .mapToObj(next -> (next >>> Integer.SIZE) + ":" + Integer.toUnsignedString((int) next))
            .findFirst()
            .orElse("unknown");
    if (!expected.equals(control.fields().get("Latest checkpoint's NextXID"))) {
      throw OnlineUpgrade.failed(
          "a background process wrote after the last change had reached the copy; try again, and"
              + " stop the jobs of extensions if this is repeated");
    }
  }

  private CatalogComparison shared() {
    return databases.shared();
  }

  @Override
  public void close() {
    databases.close();
  }
}
