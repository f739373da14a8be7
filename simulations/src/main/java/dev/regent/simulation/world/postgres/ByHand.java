package dev.regent.simulation.world.postgres;

import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.simulation.world.base.Sim;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** The actions of operators and clients on a server that bypass Regent. */
public final class ByHand {
  private final Postgres postgres;

  public ByHand(Postgres postgres) {
    this.postgres = postgres;
  }

  /**
   * Models {@code pg_ctl start}. The server starts in recovery, because Regent keeps {@code
   * standby.signal} in every data directory (H1).
   */
  public void start() {
    postgres.startByHand();
  }

  /**
   * Models {@code pg_ctl stop -m fast}. A primary first writes a shutdown checkpoint, whereas a
   * standby writes nothing. The server exits once its connected standbys have all its WAL.
   */
  public void stop() {
    postgres
        .server()
        .ifPresent(server -> {
          if (server.phase() == SimPostmaster.Phase.PRIMARY) {
            server.commits().terminate();
            server.touch();
          }
          endOnceSent(server);
        });
  }

  private void endOnceSent(SimPostmaster was) {
    Sim sim = postgres.sim();
    sim.agenda()
        .after(
            sim.delay(10, 60),
            was.life(),
            () -> {
              if (was.replication().isSentToAll()) {
                postgres.stopped(was);
              } else {
                endOnceSent(was);
              }
            });
  }

  /** Models {@code pg_ctl promote}. */
  public void promote() {
    postgres.server().ifPresent(server -> server.life().run(server::promoteByHand));
  }

  /**
   * Models an operator who starts a stopped server on a machine without Regent, promotes it, lets
   * clients commit, and stops it again.
   */
  public void serveAlone(int commits) {
    Optional<SimDirectory> startable =
        postgres.directory().filter(own -> own.intact && !postgres.isAnythingLeft());
    startable.ifPresent(own -> {
      TimelineId next = own.wal.timeline().next();
      BitSet rows = new BitSet();
      own.wal.append(next, Wal.NO_ROW, 120);
      for (int i = 0; i < commits; i++) {
        int row = postgres.sim().nextRow();
        rows.set(row);
        own.wal.append(next, row, 100);
      }
      own.wal.flush(own.wal.insertEnd());
      own.replayed = own.wal.insertEnd();
      own.promotedByHand();
      postgres.sim().trace().news(postgres.node(), "served without Regent", own.wal.toString());
      postgres.sim().probe().promotedByHand(postgres.node(), rows);
    });
  }

  /**
   * Returns an action that ends the server and rolls its data directory back to its present state.
   */
  public Runnable snapshot() {
    Optional<SimDirectory> then = postgres.directory().map(SimDirectory::copy);
    return () -> {
      postgres.killAll(Optional.empty());
      postgres.put(then.map(SimDirectory::copy));
      postgres.sim().trace().news(postgres.node(), "is back at", postgres.facts().flushed());
      postgres.sim().probe().rolledBack(postgres.node());
    };
  }

  /** Lets clients take all connections, or frees them. */
  public void crowd(boolean is) {
    postgres.server().ifPresent(server -> server.crowd(is));
  }

  /** Models {@code pg_wal_replay_pause()} and {@code pg_wal_replay_resume()}. */
  public void holdReplay(boolean is) {
    postgres.server().ifPresent(server -> server.replay().hold(is));
  }

  /** Turns the commit library off until the server's next start. */
  public void unprotectCommits() {
    postgres.server().ifPresent(server -> server.commits().unprotect());
  }

  /** Clients cancel the commits that wait for a standby. */
  public void cancelCommits() {
    postgres.server().ifPresent(server -> server.commits().cancel());
  }

  /** Removes WAL that a standby may still need, as if its replication slot were lost. */
  public void dropOldWal() {
    postgres.server().map(SimPostmaster::replication).ifPresent(SimReplication::dropOldWal);
  }

  /** Replaces the data directory with that of an unrelated database cluster. */
  public void takeForeignData() {
    postgres.loseDisk();
    Wal wal = new Wal();
    wal.append(new TimelineId(1), Wal.NO_ROW, 1_000);
    wal.flush(wal.insertEnd());
    postgres.replace(new SimDirectory(SimDirectory.newSystemId(postgres.sim()), wal));
  }

  /** Makes the node report that new sessions fail on its server (Q10). */
  public void failNewSessions() {
    postgres.directory().orElseThrow().warnings =
        List.of(new NodeReport.Warning(WarningCode.NEW_SESSIONS.text(), "new sessions fail"));
  }

  /** Makes the node report that it runs an older minor release than the primary (A5). */
  public void runOlderRelease() {
    postgres.directory().orElseThrow().warnings =
        List.of(new NodeReport.Warning(WarningCode.OLDER_RELEASE.text(), "it runs 17.6"));
  }

  /** Makes the node report a damaged page in its data directory (Q1). */
  public void damagePage() {
    postgres.directory().orElseThrow().warnings =
        List.of(new NodeReport.Warning(WarningCode.DAMAGED_PAGES.text(), "a page is damaged"));
  }
}
