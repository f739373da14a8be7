package dev.regent.simulation.world.postgres;

import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;

/** The load on a server, and the speed of its machine. */
public final class ServerLoad {
  /** The megabytes per second that the startup process replays on an idle machine. */
  public static final long USUAL_REPLAY = 200;

  private static final long RECORD = 1L << 20;
  private static final long EACH_RECORD = 20 * Nanos.MILLI;

  private final Postgres postgres;
  private final StepDurations steps;
  private long megabytes = USUAL_REPLAY;
  private boolean failsChecks;
  private Life load = new Life("no load");

  ServerLoad(Postgres postgres) {
    this.postgres = postgres;
    this.steps = new StepDurations(postgres::sim);
  }

  /** Returns the durations of the steps that take longer on a larger database. */
  public StepDurations steps() {
    return steps;
  }

  /**
   * Starts or ends a bulk load: an endless transaction that writes 50 MB per second whenever the
   * server accepts it. Its records reach the disk and the standbys page by page, so the last record
   * is always incomplete.
   */
  public void load(boolean is) {
    load.end();
    if (is) {
      load = new Life(postgres.node() + " load");
      write();
    }
  }

  private void write() {
    postgres.welcoming().ifPresent(server -> server.writePart(RECORD));
    postgres.sim().agenda().after(EACH_RECORD, load, this::write);
  }

  /** Sets the replay speed in megabytes per second. With 0, replay hangs. */
  public void replayAt(long megabytesASecond) {
    megabytes = megabytesASecond;
  }

  /**
   * Sets whether the server answers Regent's health checks with an error. It serves its clients as
   * usual either way.
   */
  public void failChecks(boolean fails) {
    failsChecks = fails;
  }

  boolean failsChecks() {
    return failsChecks;
  }

  /** Ends the load and the failing checks, and restores the usual replay speed. */
  public void end() {
    failChecks(false);
    load(false);
    replayAt(USUAL_REPLAY);
  }

  long bytesReplayedASecond() {
    return megabytes << 20;
  }
}
