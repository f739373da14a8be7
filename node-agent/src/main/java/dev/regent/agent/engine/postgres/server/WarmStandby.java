package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.wal.RecordScan;
import dev.regent.agent.engine.postgres.wal.RecoveryProcesses;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Observes a standby that has recovered but accepts no connections, from its files and processes
 * (A4). PostgreSQL stays in that state for as long as a transaction with more than 64
 * subtransactions spans all the WAL that it has replayed since its start. It receives and replays
 * WAL meanwhile, and can be promoted.
 *
 * <p>The end of the WAL comes from its records alone. The processes only show when replay has got
 * there, so a misjudged process can cost time, but no commit.
 */
public final class WarmStandby {
  /** An ordinary start takes less time, and so is never examined. */
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** Bounds the duration of one probe. */
  private static final long SCAN_BYTES = 256L << 20;

  private Optional<Life> life = Optional.empty();

  /**
   * What such a standby shows.
   *
   * @param end the end of the last complete record
   * @param replayed a position that replay has reached; it can be further by up to a segment
   * @param isScanned false if there may be WAL beyond {@code end} that is not read yet
   * @param isExhausted whether recovery has replayed the WAL that was there at its start
   * @param awaitsWal whether recovery has nothing to replay
   * @param receiver the PID of the WAL receiver
   * @param receiving the timeline of the WAL that this receiver has written last
   */
  public record State(
      WalPosition end,
      Lsn replayed,
      boolean isScanned,
      boolean isExhausted,
      boolean awaitsWal,
      OptionalLong receiver,
      Optional<TimelineId> receiving) {}

  /** Returns nothing unless the server is such a standby now. */
  synchronized Optional<State> of(ServerContext server) throws JobFailed, IOException {
    Optional<DataProcesses.Identity> postmaster = server.processes().startingPostmaster();
    if (postmaster.isEmpty()) {
      life = Optional.empty();
      return Optional.empty();
    }
    if (!life.map(known -> known.postmaster).equals(postmaster)) {
      life = Optional.of(new Life(server, postmaster.get()));
    }
    return life.get().state();
  }

  /** The knowledge about one run of the server. */
  private static final class Life {
    private final ServerContext server;
    private final DataProcesses.Identity postmaster;
    private long examinedAt;
    private Optional<RecordScan> scan = Optional.empty();
    private Optional<State> last = Optional.empty();
    private long segmentBytes;

    Life(ServerContext server, DataProcesses.Identity postmaster) {
      this.server = server;
      this.postmaster = postmaster;
      this.examinedAt = server.waits().now();
    }

    Optional<State> state() throws JobFailed, IOException {
      if (scan.filter(RecordScan::isOvertaken).isPresent()) {
        scan = Optional.empty();
        last = Optional.empty();
      }
      if (last.isEmpty() && !server.waits().passed(examinedAt, INTERVAL)) {
        return Optional.empty();
      }
      examinedAt = server.waits().now();
      // The processes are read before the WAL, so that a receiver that has gone has written it all.
      RecoveryProcesses processes = RecoveryProcesses.of(server.processes());
      boolean isDelayed = RegentSettings.isDelayed(server.layout());
      boolean isReceiving = processes.receiver().isPresent();
      boolean awaitsWal =
          processes.isAsleep() && (processes.replaying().isEmpty() || (isReceiving && !isDelayed));
      boolean hasStopped = isReceiving || awaitsWal || (isDelayed && processes.isAsleep());
      if (last.isPresent() || (hasStopped && isConsistent())) {
        last = Optional.of(next(processes, awaitsWal));
      }
      return last;
    }

    /** Returns whether pg_wal has all the WAL without which the server could not be promoted. */
    private boolean isConsistent() throws JobFailed, IOException {
      if (!ControlFile.isStandby(server.layout())
          || server.files().exists(server.layout().data().resolve("backup_label"))) {
        return false;
      }
      ControlFile control = ControlFile.readBeside(server, "pg_controldata-standby");
      if (control.awaitsEndOfBackup()) {
        return false;
      }
      segmentBytes = control.segmentBytes();
      RecordScan records =
          scan.filter(begun -> begun.end().lsn().isAtLeast(control.redo()))
              .orElseGet(() -> new RecordScan(server.layout(), segmentBytes, control.redo()));
      scan = Optional.of(records);
      if (!records.advance(SCAN_BYTES)) {
        examinedAt -= INTERVAL.toNanos();
        return false;
      }
      Lsn end = records.end().lsn();
      return !control.checkpoint().isAtLeast(end) && end.isAtLeast(control.minRecoveryPoint());
    }

    private State next(RecoveryProcesses processes, boolean awaitsWal) throws IOException {
      boolean isScanned = scan.orElseThrow().advance(SCAN_BYTES);
      WalPosition end = scan.orElseThrow().end();
      Lsn reading =
          processes.replaying().map(name -> WalFiles.startOf(name, segmentBytes)).orElse(Lsn.ZERO);
      OptionalLong receiver = processes.receiver();
      // A receiver has no file open between two segments.
      Optional<TimelineId> before =
          last.filter(old -> old.receiver().equals(receiver)).flatMap(State::receiving);
      return new State(
          end,
          awaitsWal ? end.lsn() : Lsn.max(reading, last.map(State::replayed).orElse(Lsn.ZERO)),
          isScanned,
          awaitsWal || receiver.isPresent() || last.filter(State::isExhausted).isPresent(),
          awaitsWal,
          receiver,
          processes.receiving().map(WalFiles::timelineOf).or(() -> before));
    }
  }
}
