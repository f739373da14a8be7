package dev.regent.simulation.world.postgres;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Sim;

/** A backend that outlived its postmaster and goes on committing until it is killed. */
record Orphan(Life life, SimPostmaster server) {
  /**
   * Commits one row, and returns false if the commit has to wait for a synchronous standby. That
   * wait never ends, because the WAL senders have exited with the postmaster.
   */
  boolean commit(Sim sim, NodeId node) {
    int row = sim.nextRow();
    server.wal().flush(server.wal().append(server.wal().timeline(), row, 100));
    if (server.commits().isAsynchronous()) {
      sim.probe().acknowledged(node, server.wal().timeline(), row);
    }
    return server.commits().isAsynchronous();
  }

  /** Keeps committing until the given time, or until a commit waits. */
  void work(Postgres home, long until) {
    Sim sim = home.sim();
    sim.agenda()
        .after(
            sim.delay(5, 50),
            life,
            () -> {
              if (sim.now() > until) {
                life.end();
                home.orphanEnded();
              } else if (commit(sim, home.node())) {
                work(home, until);
              }
            });
  }
}
