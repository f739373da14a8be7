package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.process.WorkWatch;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.SegmentHeader;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.process.Processes;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures a recovery's progress by the WAL segment that the startup process has open. That works
 * before the server accepts connections, and depends on neither its version, its language nor its
 * settings. The recovery is expected to end with the last segment in pg_wal that has been written,
 * as opposed to recycled.
 */
final class RecoveryMeter {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryMeter.class);

  /** The interval between measurements. A start that takes less time is not measured at all. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final ServerContext server;
  private Optional<Run> run = Optional.empty();

  RecoveryMeter(ServerContext server) {
    this.server = server;
  }

  /** Called after each probe. Returns nothing unless the server is replaying WAL files. */
  Optional<Step> step(PostgresView view) {
    // A delayed standby is not measured, because it may deliberately take days to replay its local
    // WAL.
    boolean recovers =
        view.status() == PostgresStatus.STARTING
            || (view.status() == PostgresStatus.STANDBY
                && !view.consistent()
                && !RegentSettings.isDelayed(server.layout()));
    if (!recovers) {
      run = Optional.empty();
    } else if (run.isEmpty()) {
      run = Optional.of(new Run());
    }
    return run.flatMap(Run::latest);
  }

  private record Segment(Path file, SegmentHeader header) {}

  /** The WAL from the first segment that was seen to the end of the local WAL. */
  private record Extent(Lsn from, Lsn end, boolean needsUpstream) {}

  private final class Run {
    private List<Long> processes = List.of();
    private final WorkWatch work = new WorkWatch(server.waits(), () -> processes, INTERVAL);
    private long measuredAt = server.waits().now();
    private Optional<Extent> extent = Optional.empty();
    private Lsn position = Lsn.ZERO;
    private Optional<Step> step = Optional.empty();

    Optional<Step> latest() {
      if (server.waits().passed(measuredAt, INTERVAL)) {
        measuredAt = server.waits().now();
        processes = server.processes().recovering();
        step = processes.isEmpty() ? Optional.empty() : Optional.of(measure());
      }
      return step;
    }

    private Step measure() {
      try {
        locate();
      } catch (IOException removedMeanwhile) {
        LOG.debug("Cannot find the position of recovery", removedMeanwhile);
      }
      if (extent.isEmpty()) {
        return Step.of(Step.Kind.RECOVERY, 0, 0, work.advances());
      }
      Extent local = extent.get();
      boolean isBeyond = position.isAtLeast(local.end());
      return new Step(
          Step.Kind.RECOVERY.text(),
          position.bytesSince(local.from()),
          isBeyond ? 0 : local.end().bytesSince(local.from()),
          work.advances(),
          Optional.of(position).filter(_ -> isBeyond || local.needsUpstream()));
    }

    private void locate() throws IOException {
      Optional<String> name = Processes.openFile(processes.getFirst(), WalFiles::isSegment);
      Optional<Segment> open =
          name.isEmpty() ? Optional.empty() : written(server.layout().wal().resolve(name.get()));
      if (open.isEmpty()) {
        return;
      }
      Lsn start = open.get().header().start();
      // Start again if the position moves backward. Recovery reads its checkpoint record first, and
      // then goes back to the redo position.
      if (extent.isEmpty() || !start.isAtLeast(extent.get().from())) {
        boolean needsUpstream = !DataDirectory.of(server).isWhole();
        extent = Optional.of(new Extent(start, endAfter(open.get()), needsUpstream));
      }
      position = start;
    }
  }

  /**
   * Returns the end of the last written segment in pg_wal. It uses a binary search, because written
   * segments come before recycled ones.
   */
  private Lsn endAfter(Segment open) throws IOException {
    String first = String.valueOf(open.file().getFileName());
    List<Path> later =
        server.files().list(server.layout().wal(), file -> follows(file, first)).stream()
            .sorted(Comparator.comparing(RecoveryMeter::number))
            .toList();
    Lsn end = open.header().end();
    int low = 0;
    int high = later.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Optional<Segment> segment = written(later.get(middle));
      if (segment.isPresent()) {
        end = segment.get().header().end();
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return end;
  }

  private static boolean follows(Path file, String first) {
    String name = String.valueOf(file.getFileName());
    return WalFiles.isSegment(name)
        && name.compareTo(first) > 0
        && number(file).compareTo(number(Path.of(first))) > 0;
  }

  /** Returns a segment's name without its timeline. */
  private static String number(Path segment) {
    return String.valueOf(segment.getFileName()).substring(8);
  }

  private Optional<Segment> written(Path file) throws IOException {
    return SegmentHeader.of(server.files(), file).map(header -> new Segment(file, header));
  }
}
