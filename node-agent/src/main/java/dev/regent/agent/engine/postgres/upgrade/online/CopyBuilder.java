package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.Slots;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.CopyConversion;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes a data node's copy ({@link CopyServer}) from a base backup. The source, which is the node
 * of the primary, upgrades a backup of its live server. Each standby then takes a backup of the
 * source's copy.
 */
record CopyBuilder(CopyServer copy) {
  private static final Duration LIMIT = Duration.ofDays(7);

  /** On the source: publishes the live server's changes, then copies and upgrades that server. */
  void fromLiveServer(UpgradePlan plan) throws JobFailed, IOException {
    ServerContext live = copy.live();
    CopyConversion conversion = new CopyConversion(live);
    if (!conversion.isPrepared()) {
      throw OnlineUpgrade.failed("the daemon was restarted while it made the copy");
    }
    Publisher publisher = new Publisher(live);
    publisher.install();
    publisher.createSlots(0);
    publisher.awaitConcurrentStatements();
    // Creating the slots has activated the event triggers that block DDL, so the schema cannot
    // change after this check.
    OnlineUpgrade.requireNone(new ReplicationChecks(live).ofDatabases());
    try (SqlSession source = live.sessions().fresh()) {
      backUp(
          live,
          live.sessions().own(),
          source,
          List.of(
              "--pgdata=" + conversion.backup(),
              "--dbname=" + publisher.conninfo(RolePasswords.REPLICATION_ROLE, "postgres")));
    }
    Path binaries = copy.server().settings().binDirectory();
    publisher.startAt(conversion.run(binaries, plan, copy.directory().draft()));
    moveWal();
    copy.directory().complete(binaries, copy.server().layout().run());
  }

  /** On a standby: copies the source's copy. */
  void fromSource(Job.Upstream upstream, SqlSession source) throws JobFailed, IOException {
    ServerContext server = copy.server();
    String slot = PostgresSettings.slotOf(server.settings().node());
    Slots.ensure(source, slot);
    List<String> options =
        new ArrayList<>(
            List.of(
                "--pgdata=" + copy.directory().draft(),
                "--dbname=" + server.config().conninfo(upstream, RolePasswords.REPLICATION_ROLE),
                "--slot=" + slot));
    Optional<Path> wal = copy.directory().wal();
    wal.ifPresent(place -> options.add("--waldir=" + place));
    backUp(server, upstream.endpoint(), source, options);
    copy.directory().complete(server.settings().binDirectory(), server.layout().run());
  }

  private void backUp(ServerContext version, Endpoint from, SqlSession source, List<String> options)
      throws JobFailed, IOException {
    CopyDirectory directory = copy.directory();
    copy.server().helpers().endLeftovers();
    directory.deleteDraft();
    OnlineUpgrade.requireNone(directory.lackOfSpace().stream().toList());
    copy.live().files().makeDirectory(directory.draft());
    List<String> command =
        new ArrayList<>(
            List.of(
                version.settings().program("pg_basebackup"),
                "--checkpoint=fast",
                "--wal-method=stream",
                "--no-password",
                "--no-sync"));
    command.addAll(options);
    Map<String, Path> places = directory.tablespaces();
    for (var location : CopyDirectory.locations(source).entrySet()) {
      Path place = places.get(location.getKey());
      if (place == null) {
        throw OnlineUpgrade.failed(
            "the tablespace %s has been dropped".formatted(Quote.forMessage(location.getKey())));
      }
      copy.live().files().makeDirectory(place);
      command.add(RelocatedDirectories.mappingOption(location.getValue(), place));
    }
    Optional<Path> wal = directory.wal();
    if (wal.isPresent()) {
      copy.live().files().makeDirectory(wal.get());
    }
    copy.server()
        .helpers()
        .onlyWhile(() -> copy.live().sessions().requireNotExcluded(from))
        .runWhileRoomLasts(Tool.PG_BASEBACKUP, command, LIMIT, copy.live().needsRoom()::get);
  }

  /**
   * Moves the WAL that pg_upgrade has written to the volume that holds the live server's WAL, if
   * the live server's pg_wal is a link.
   */
  private void moveWal() throws IOException {
    Optional<Path> place = copy.directory().wal();
    if (place.isEmpty()) {
      return;
    }
    PostgresFiles files = copy.live().files();
    Path wal = copy.directory().draft().resolve("pg_wal");
    for (Path entry : files.list(wal)) {
      Path target = place.get().resolve(wal.relativize(entry));
      if (files.isDirectory(entry)) {
        files.makeDirectory(target);
      } else {
        new FileTrees(files).copy(wal, place.get(), List.of(wal.relativize(entry).toString()));
      }
    }
    files.deleteTree(wal);
    files.link(wal, place.get());
  }
}
