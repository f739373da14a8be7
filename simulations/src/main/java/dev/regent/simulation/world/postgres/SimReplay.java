package dev.regent.simulation.world.postgres;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;

/**
 * Models the startup process. It replays complete records in order, as fast as the machine allows,
 * unless it is paused. After a restart, it repeats the records since the last restartpoint.
 */
final class SimReplay {
  /** The most WAL that a restart replays again, in bytes. */
  private static final long BETWEEN_RESTART_POINTS = 256L << 20;

  private final Postgres home;
  private final Life life;
  private final SimDirectory directory;
  private final Runnable advanced;
  private int records;
  private long bytesAhead;
  private boolean working;
  private boolean held;

  /**
   * Creates the startup process of one postmaster.
   *
   * @param advanced called after each step of the replay
   */
  SimReplay(Postgres home, Life life, SimDirectory directory, Runnable advanced) {
    this.home = home;
    this.life = life;
    this.directory = directory;
    this.advanced = advanced;
  }

  void begin() {
    Wal wal = directory.wal;
    records = wal.flushedRecords();
    while (records > 0 && isToBeRepeated(wal.record(records - 1).end())) {
      records--;
    }
    working = true;
    step();
  }

  private boolean isToBeRepeated(Lsn end) {
    return end.bytesSince(directory.replayed) > -BETWEEN_RESTART_POINTS;
  }

  /** Continues the replay, because more WAL may have arrived. */
  void goOn() {
    if (!working && !held && !isDone()) {
      working = true;
      step();
    }
  }

  private void step() {
    long time = home.sim().briefDelay(200, 20_000);
    home.sim().agenda().after(time, life, () -> advance(time));
  }

  private void advance(long time) {
    working = false;
    if (!held) {
      replayFor(time);
      advanced.run();
      goOn();
    }
  }

  private void replayFor(long time) {
    bytesAhead += home.strain().bytesReplayedASecond() * time / Nanos.SECOND;
    while (!isDone() && bytesAhead >= bytesOfNext()) {
      bytesAhead -= bytesOfNext();
      records++;
    }
    bytesAhead = isDone() ? 0 : bytesAhead;
    directory.replayed = Lsn.max(directory.replayed, reached());
  }

  private long bytesOfNext() {
    return directory.wal.record(records).end().bytesSince(reached());
  }

  /** Models {@code pg_wal_replay_pause()} and {@code pg_wal_replay_resume()}. */
  void hold(boolean is) {
    held = is;
    goOn();
  }

  /** Returns the end of the last replayed record. */
  Lsn reached() {
    return records == 0 ? Lsn.ZERO : directory.wal.record(records - 1).end();
  }

  /** Returns the timeline of the last replayed record. */
  TimelineId timeline() {
    return records == 0 ? TimelineId.NONE : directory.wal.record(records - 1).timeline();
  }

  /** Returns whether all complete records have been replayed. */
  boolean isDone() {
    return records == directory.wal.flushedRecords();
  }
}
