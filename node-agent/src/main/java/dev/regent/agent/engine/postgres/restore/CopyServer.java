package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.hba.HbaText;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.side.Isolation;
import dev.regent.agent.engine.postgres.side.SideServer;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The PostgreSQL server of a restored copy. It archives nothing, and exits if a client ends its
 * recovery. While it is writable, it has no background workers and admits no clients (B1).
 */
final class CopyServer {
  private static final Duration STOP_LIMIT = Duration.ofHours(1);

  private final ServerContext server;
  private final SideServer process;
  private final String restoreCommand;
  private final Path identFile;
  private Optional<PlainSql> sql = Optional.empty();
  private Map<String, String> minimums = Map.of();
  private Map<String, String> recovery = Map.of();
  private TimelineId followed = TimelineId.NONE;
  private Optional<String> identMaps = Optional.empty();

  /**
   * The copy uses the live server's pg_ident.conf, because the pg_hba.conf rules refer to its user
   * name maps.
   */
  CopyServer(ServerContext server, String restoreCommand, Layout live) {
    this.server = server;
    this.process = new SideServer(server);
    this.restoreCommand = restoreCommand;
    this.identFile = live.data().resolve("pg_ident.conf");
  }

  /**
   * Starts the server in recovery, closed to clients. Without a target, it is a standby that does
   * not use the archive.
   */
  void start(Optional<StopPoint> target, TimelineId timeline) throws JobFailed, IOException {
    aimAt(target, timeline);
    // Without standby mode, a recovery that misses its target fails instead of waiting.
    launch(Isolation.INSPECTION, target.isEmpty());
  }

  /** Chooses the WAL that the next start replays. */
  void aimAt(Optional<StopPoint> target, TimelineId timeline) throws IOException {
    followed = timeline;
    recovery = new LinkedHashMap<>();
    recovery.put("restore_command", target.isPresent() ? restoreCommand : "exit 1");
    recovery.put("recovery_target_timeline", timeline.toString());
    target.ifPresent(stop -> {
      recovery.put(stop.setting(), stop.value());
      recovery.put("recovery_target_inclusive", stop.isInclusive() ? "on" : "off");
    });
    server.files().deleteUnsynced(log());
  }

  /**
   * Makes the server writable where its replay has stopped, on the timeline that PostgreSQL
   * chooses. The server is restarted for this, because only a restart can turn off the background
   * workers, which would otherwise run the scheduled jobs of extensions.
   */
  void endRecovery(Lsn expected) throws JobFailed, IOException {
    stop();
    if (!promotes() && !(provideForkedSegments() && promotes())) {
      throw RestoredCopy.failed(
          "the copy's promotion failed: %s; see %s".formatted(lastErrors(), log()));
    }
    Lsn ended = replayed();
    if (!ended.equals(expected)) {
      throw RestoredCopy.failed(
          "the copy's recovery ended at %s instead of %s; see %s"
              .formatted(ended, expected, log()));
    }
  }

  private boolean promotes() throws JobFailed, IOException {
    launch(Isolation.PROMOTION, false);
    return process.awaitReady();
  }

  /** Returns whether the server may have exited for lack of files that it now has. */
  boolean provideForkedSegments() throws JobFailed, IOException {
    return new ForkedSegments(server).provide(followed);
  }

  Lsn replayed() throws IOException {
    return Lsn.parse(sql().rows("SELECT pg_last_wal_replay_lsn()").getFirst().getFirst());
  }

  private void launch(Isolation isolation, boolean waits) throws JobFailed, IOException {
    Layout layout = server.layout();
    server.files().delete(layout.standbySignal());
    server.files().delete(Layout.recoverySignal(layout.data()));
    server.files().write(waits ? layout.standbySignal() : Layout.recoverySignal(layout.data()), "");
    server.config().writeForStart(Versions.of(layout), new ConfigFiles.Dynamic("", "", ""));
    server.files().write(layout.hba(), rules(""));
    minimums = new RecoveryMinimums(server).raised();
    Map<String, String> settings = new LinkedHashMap<>(minimums);
    settings.putAll(recovery);
    settings.put("cluster_name", layout.run().getFileName().toString());
    settings.put("ident_file", identFile.toString());
    // Keep recent WAL, because the checks of a paused copy read the WAL that it replayed last.
    settings.put("wal_keep_size", "128MB");
    sql = Optional.empty();
    process.start(isolation, settings);
  }

  Path log() {
    return process.log();
  }

  /**
   * Puts these pg_hba.conf rules for clients and the current user name maps into force, if they
   * have changed.
   */
  void admit(String clients) throws IOException {
    Optional<String> maps =
        server.files().isReadable(identFile) ? server.files().read(identFile) : Optional.empty();
    if (server.files().replaceIfDifferent(server.layout().hba(), rules(clients))
        || !maps.equals(identMaps)) {
      identMaps = maps;
      server.reloadUnanswered();
    }
  }

  /**
   * Returns the copy's pg_hba.conf. Connections on the Unix socket are trusted, because the
   * passwords in the copy may be old ones and only PostgreSQL's user can reach that socket. The
   * poolers' roles are rejected, because no pooler serves a copy and their keys may have been
   * revoked since the backup.
   */
  private static String rules(String clients) {
    return "local all all trust\n" + HbaText.own(Set.of()) + HbaText.NO_POOLERS + clients;
  }

  boolean isRunning() {
    return process.isRunning();
  }

  boolean acceptsConnections() {
    return process.isReady();
  }

  /**
   * Returns whether replay has reached WAL that needs a higher value of a setting, such as {@code
   * max_connections}, than the server was started with.
   */
  boolean needsHigherSettings() throws JobFailed, IOException {
    return !new RecoveryMinimums(server).raised().equals(minimums);
  }

  /**
   * Returns a superuser's connection. It tries several roles, because a backup that was taken
   * before Regent managed the database has none of Regent's roles.
   */
  PlainSql sql() throws IOException {
    if (sql.isEmpty()) {
      String owner = server.helpers().userName();
      sql = Optional.of(firstThatLogsIn(List.of(RolePasswords.SUPERUSER_ROLE, owner, "postgres")));
    }
    return sql.get();
  }

  private PlainSql firstThatLogsIn(List<String> roles) throws IOException {
    PlainSql connection = process.sql(roles.getFirst());
    try {
      var _ = connection.rows("SELECT 1");
      return connection;
    } catch (IOException refused) {
      if (roles.size() == 1 || !String.valueOf(refused.getMessage()).contains("role")) {
        throw refused;
      }
      return firstThatLogsIn(roles.subList(1, roles.size()));
    }
  }

  /** Shuts the server down cleanly, if it runs. */
  void stop() throws JobFailed, IOException {
    if (!process.stop(STOP_LIMIT)) {
      throw RestoredCopy.failed("the copy did not stop within " + DurationFormat.of(STOP_LIMIT));
    }
  }

  /** Returns what the log says about why the server has exited. */
  String lastErrors() throws IOException {
    return process.lastErrors();
  }
}
