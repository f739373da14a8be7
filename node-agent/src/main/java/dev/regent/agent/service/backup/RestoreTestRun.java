package dev.regent.agent.service.backup;

import dev.regent.agent.engine.postgres.archive.ArchiveFlush;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.restore.RestoredCopy;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.RestoreTests;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.text.DurationFormat;
import dev.regent.protocol.text.MessageText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * One restore test, which restores a backup beside a standby's data directory to prove that the
 * backups are usable. It restores to a restore point that it has just created, because only
 * reaching a recovery target proves that the archive has no gap. A recovery without a target
 * silently ends at the first gap.
 *
 * @param tool empty while the repository is not configured on this node
 */
record RestoreTestRun(
    ServerContext server, RestoreTests.Order order, Promotion primary, Optional<PgBackRest> tool) {
  static final String COPY = "restore_test";

  private static final Duration ARCHIVE_LIMIT = Duration.ofMinutes(5);
  private static final Duration CHECK_LIMIT = Duration.ofDays(7);
  private static final int FIRST_WITH_AMCHECK = 14;

  /**
   * How long to retry while the primary is unreachable. This is longer than a failover takes, so
   * that a failover cancels the test before the test is recorded as failed.
   */
  private static final Duration PRIMARY_PATIENCE = Duration.ofSeconds(30);

  /** Blocks until the test has ended. The caller deletes the restored data directory. */
  RestoreTests.Result run() {
    long started = server.waits().now();
    try {
      PgBackRest repository =
          tool.orElseThrow(() -> new IOException("this node cannot use the backup repository"));
      String name = restorePoint(started);
      long restoring = server.waits().now();
      RestoredCopy copy = RestoredCopy.beside(server, COPY, repository);
      RestorePoint point =
          copy.restore(new RestoreTarget.Name(name), Optional.of(primary.timeline()));
      Duration restoreTime = since(restoring);
      String detail =
          "the backup %s and all later WAL were restored; %s"
              .formatted(point.backup(), check(copy));
      return ended(started, Optional.of(restoreTime), detail);
    } catch (JobFailed | IOException | RuntimeException failed) {
      return ended(started, Optional.empty(), MessageText.forReaders(Failure.describe(failed)));
    }
  }

  private RestoreTests.Result ended(long started, Optional<Duration> restoreTime, String detail) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    return new RestoreTests.Result(order, now, since(started), restoreTime, detail);
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(server.waits().now() - nanos).truncatedTo(ChronoUnit.MILLIS);
  }

  /** Creates a restore point on the primary, and returns its name once it is archived. */
  private String restorePoint(long started) throws JobFailed, IOException {
    Optional<Long> failingSince = Optional.empty();
    String name = "regent_test_%d_%x".formatted(order.id().index(), started);
    while (true) {
      try (SqlSession session = server.sessions().on(primaryEndpoint())) {
        session.run("SELECT pg_create_restore_point(?)", name);
        if (!ArchiveFlush.run(session, server.waits(), ARCHIVE_LIMIT)) {
          throw new IOException(
              "the primary did not archive the restore point within "
                  + DurationFormat.of(ARCHIVE_LIMIT));
        }
        return name;
      } catch (JobFailed.Sql lost) {
        failingSince = failingSince.or(() -> Optional.of(server.waits().now()));
        if (server.waits().passed(failingSince.orElseThrow(), PRIMARY_PATIENCE)) {
          throw lost;
        }
        Waits.pause(Duration.ofSeconds(1));
      }
    }
  }

  private Endpoint primaryEndpoint() throws IOException {
    return server.peers().now().stream()
        .filter(peer -> peer.node().equals(primary.node()))
        .map(PostgresSettings.Peer::endpoint)
        .findFirst()
        .orElseThrow(() -> new IOException("this node does not know the primary's address"));
  }

  /**
   * Runs pg_amcheck on the restored copy, and describes the result. The copy is promoted first,
   * because pg_amcheck installs its extension in each database.
   */
  private String check(RestoredCopy copy) throws JobFailed, IOException {
    copy.promote(copy.highestArchivedTimeline().next());
    if (Versions.of(copy.server().layout()) < FIRST_WITH_AMCHECK) {
      return "every database opens, but the data was not checked, because PostgreSQL 13"
          + " has no pg_amcheck";
    }
    prepareForAmcheck(new Databases(copy.server()));
    PlainSql login = copy.sql();
    List<String> command =
        List.of(
            "nice",
            server.settings().program("pg_amcheck"),
            "--all",
            "--install-missing",
            "--host=" + login.socket(),
            "--port=" + login.port(),
            "--username=" + login.role());
    var _ = copy.server().helpers().run(Tool.other("pg_amcheck"), command, CHECK_LIMIT);
    return "pg_amcheck found no corruption";
  }

  /**
   * Rolls back the copy's prepared transactions, because pg_amcheck would wait for their locks
   * forever. Also updates the amcheck extension, which can be too old after a major upgrade.
   */
  private static void prepareForAmcheck(Databases databases) throws JobFailed {
    for (String database : databases.names()) {
      try (SqlSession session = databases.open(database)) {
        for (List<String> prepared :
            session.rows("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()")) {
          session.run("ROLLBACK PREPARED ?", prepared.getFirst());
        }
        if (session.isTrue("SELECT count(*) > 0 FROM pg_extension WHERE extname = 'amcheck'")) {
          session.run("ALTER EXTENSION amcheck UPDATE");
        }
      }
    }
  }
}
