package dev.regent.simulation.harness.control;

import dev.regent.agent.linux.process.Killer;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Actions that an administrator takes on a server's own host, bypassing Regent.
 *
 * <p>The methods that run {@code pg_ctl} do not wait for it and do not check its result, because
 * Regent may counteract it at any moment. The other methods return when they have finished, and
 * throw {@link DrillFailed} if the action is impossible.
 */
public record ManualActions(RunningCluster cluster, Server server) {
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);
  private static final List<String> DROP_OLD_WAL =
      List.of(
          "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active",
          "SELECT pg_replication_slot_advance(slot_name, pg_current_wal_flush_lsn())"
              + " FROM pg_replication_slots WHERE NOT active",
          "SELECT pg_switch_wal()",
          "CHECKPOINT");

  /** Runs {@code pg_ctl start}. The data directory determines the server's role. */
  public void start() {
    StringBuilder options = new StringBuilder();
    options.append("-c listen_addresses=%s".formatted(server.endpoint().host()));
    options.append(" -c port=%d".formatted(server.endpoint().port()));
    options.append(" -c unix_socket_directories= -c logging_collector=off");
    cluster.settings().forEach((name, value) -> options.append(" -c %s=%s".formatted(name, value)));
    control("start", "-o", options.toString());
  }

  /** Runs {@code pg_ctl stop -m fast}. */
  public void stop() {
    control("stop", "-m", "fast");
  }

  /** Runs {@code pg_ctl promote}. */
  public void promote() {
    control("promote", "-W");
  }

  /** Calls {@code pg_wal_replay_pause()} or {@code pg_wal_replay_resume()}. */
  public void holdReplay(boolean is) {
    ask(is ? "SELECT pg_wal_replay_pause()" : "SELECT pg_wal_replay_resume()");
  }

  /** Cancels the commits that wait for a synchronous standby. */
  public void cancelCommits() {
    ask(
        "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity"
            + " WHERE wait_event = 'SyncRep'");
  }

  /** Advances the replication slots, so that a checkpoint removes WAL that the standbys lack. */
  public void dropOldWal() {
    DROP_OLD_WAL.forEach(this::ask);
  }

  /**
   * Kills the server and replaces its data directory with a newly initialized one.
   *
   * @return the new location of the original data directory
   */
  public Path takeForeignData() {
    Path data = server.dataDirectory();
    Path foreign = data.resolveSibling("foreign");
    Path old = data.resolveSibling("old");
    try {
      Files.createDirectory(foreign);
      Files.setPosixFilePermissions(foreign, PosixFilePermissions.fromString("rwx------"));
      Files.setOwner(foreign, Files.getOwner(data));
      List<String> options = List.of("-D", foreign.toString(), "-U", "regent", "--no-sync");
      cluster.programs().run(log(), "initdb", options);
      Killer.killAll(data, Killer.Manner.AT_ONCE, KILL_LIMIT);
      Files.move(data, old);
      Files.move(foreign, data);
      return old;
    } catch (IOException failed) {
      throw new DrillFailed("cannot replace %s: %s".formatted(data, failed), failed);
    }
  }

  private void control(String action, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of(action, "-D", server.dataDirectory().toString()));
    arguments.addAll(List.of(more));
    there(() -> {
      var _ = cluster.programs().start(log(), "pg_ctl", arguments);
    });
  }

  private void ask(String query) {
    there(() -> {
      try (Sql sql = Sql.open(server.endpoint(), cluster.superuser(), Sql.Patience.USUAL)) {
        sql.run(query);
      } catch (SQLException failed) {
        throw new DrillFailed(
            "%s answers to %s: %s".formatted(server.node(), query, failed.getMessage()), failed);
      }
    });
  }

  private Path log() {
    return cluster.scratch().resolve("by-hand-%s.log".formatted(server.node()));
  }

  /** Runs the action on the server's host, and returns when it has finished. */
  private void there(Runnable what) {
    NetworkNamespaces.call(
        cluster.threadsOn(server.node()),
        () -> {
          what.run();
          return server;
        });
  }
}
