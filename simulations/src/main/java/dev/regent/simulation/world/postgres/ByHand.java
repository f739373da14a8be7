package dev.regent.simulation.world.postgres;

import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.simulation.world.base.Sim;
import java.util.List;

/** What people do to a server past Regent, and what users do to it. */
public final class ByHand {
  private final Postgres postgres;

  public ByHand(Postgres postgres) {
    this.postgres = postgres;
  }

  /** {@code pg_ctl start}: in recovery, as its directory says (H1). */
  public void start() {
    postgres.startByHand();
  }

  /**
   * {@code pg_ctl stop -m fast}: it ends when its standbys have all that it wrote. A standby writes
   * nothing of its own.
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
              if (was.isSentToAll()) {
                postgres.stopped(was);
              } else {
                endOnceSent(was);
              }
            });
  }

  /** {@code pg_ctl promote}. */
  public void promote() {
    postgres.server().ifPresent(server -> server.life().run(server::promoteByHand));
  }

  /** Clients take every connection, or give them back. */
  public void crowd(boolean is) {
    postgres.server().ifPresent(server -> server.crowd(is));
  }

  /** {@code pg_wal_replay_pause()}, or {@code pg_wal_replay_resume()}. */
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

  /** The WAL that a standby may still need is gone: its slot is lost. */
  public void dropOldWal() {
    postgres.server().ifPresent(SimPostmaster::dropOldWal);
  }

  /** Another database's directory takes this one's place. */
  public void takeForeignData() {
    postgres.loseDisk();
    Wal wal = new Wal();
    wal.append(new TimelineId(1), Wal.NO_ROW, 1_000);
    wal.flush(wal.insertEnd());
    postgres.replace(new SimDirectory(SimDirectory.newSystemId(postgres.sim()), wal));
  }

  /** Lets the node notice that its new sessions fail (Q10). */
  public void failNewSessions() {
    postgres.directory().orElseThrow().warnings =
        List.of(new NodeReport.Warning(WarningCode.NEW_SESSIONS.text(), "new sessions fail"));
  }

  /** Lets the node notice damage in its data directory (Q1). */
  public void damagePage() {
    postgres.directory().orElseThrow().warnings =
        List.of(new NodeReport.Warning(WarningCode.DAMAGED_PAGES.text(), "a page is damaged"));
  }
}
