package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Makes the copy of an online upgrade: it upgrades a base backup with pg_upgrade, beside the live
 * server and without touching that server.
 */
public record CopyConversion(ServerContext server) {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String HAS_POSTGRES =
      "SELECT EXISTS (SELECT FROM pg_catalog.pg_database WHERE datname = 'postgres')";

  /** Creates the new version's cluster, and returns its system identifier. */
  public SystemId prepare(Path binaries, int to) throws JobFailed, IOException {
    space().create();
    return new ScratchCluster(space(), space().newCatalogs(), binaries, to)
        .create(ClusterTraits.read(server));
  }

  /** Returns the directory into which the caller must write the base backup. */
  public Path backup() throws IOException {
    return space().oldCatalogs();
  }

  /**
   * Returns whether the cluster that {@link #prepare} created exists and is unused. pg_upgrade can
   * use it only once.
   */
  public boolean isPrepared() throws IOException {
    return server.files().isDirectory(space().newCatalogs()) && !server.files().exists(backup());
  }

  /**
   * Recovers the backup, upgrades it, and moves it into the target. Returns the LSN up to which the
   * backup has the live server's changes.
   */
  public Lsn run(Path binaries, UpgradePlan plan, Path target) throws JobFailed, IOException {
    ClusterTraits traits = ClusterTraits.read(server);
    ScratchCluster old =
        new ScratchCluster(space(), backup(), server.settings().binDirectory(), plan.from());
    recover(old, traits);
    Lsn end = Lsn.parse(value(old, traits, "SELECT pg_catalog.pg_last_wal_replay_lsn()"));
    boolean hasPostgres = value(old, traits, HAS_POSTGRES).equals("t");
    old.control("stop");
    ScratchCluster next = new ScratchCluster(space(), space().newCatalogs(), binaries, plan.to());
    new Conversion(next, plan.from(), traits).upgrade();
    if (!hasPostgres) {
      // initdb has created the database postgres, but the copy must have the same databases as the
      // live server.
      next.control("start");
      value(next, traits, "DROP DATABASE postgres");
      next.control("stop");
    }
    for (Path part : DatabaseFiles.inTablespaces(server.files(), backup(), plan.from())) {
      server.files().deleteTree(part);
    }
    // The entries are moved one by one, because PostgreSQL's user may have no right to rename a
    // directory beside the data directory.

    List<String> move = new ArrayList<>(List.of("mv", "--target-directory=" + target));
    server.files().list(next.directory()).forEach(entry -> move.add(entry.toString()));
    server.helpers().runBeside(Tool.other("mv"), move, "", LIMIT);
    delete();
    return end;
  }

  /**
   * Starts the backup in crash recovery, which replays exactly the WAL in the backup and needs no
   * new timeline.
   */
  private void recover(ScratchCluster old, ClusterTraits traits) throws JobFailed, IOException {
    server.files().delete(backup().resolve(Layout.SIGNAL));
    server.files().delete(Layout.recoverySignal(backup()));
    server.files().delete(backup().resolve("postgresql.auto.conf"));
    old.configure(traits);
    old.control("start");
  }

  /**
   * Runs a statement, and returns the last line of its output. It connects to template1, which must
   * exist because pg_upgrade needs it too.
   */
  private static String value(ScratchCluster cluster, ClusterTraits traits, String sql)
      throws JobFailed, IOException {
    String output =
        cluster.psql(traits, Map.of(), List.of("--dbname=template1", "--command=" + sql));
    return output.lines().reduce("", (_, last) -> last).strip();
  }

  /** Ends the temporary servers, and deletes what is left of the conversion. */
  public void delete() throws IOException {
    space().delete();
  }

  private Workspace space() {
    return new Workspace(server, "upgrade_online");
  }
}
