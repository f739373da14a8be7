package dev.regent.agent.service.health.pages;

import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.health.core.PageRecord;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Records whether the data directory has damaged pages, and runs the checksum scans that set and
 * clear that mark (Q1, Q2).
 */
public final class PageWatch {
  private static final Duration RETRY = Duration.ofHours(1);
  private static final Duration YIELDING = Duration.ofSeconds(1);

  private final ServerContext server;
  private final PageRecordFile file;
  private final Supplier<List<NodeId>> othersScanning;
  private final BackgroundTask scanning = new BackgroundTask("page-scan");
  private volatile Optional<PageRecord> known;
  private volatile Optional<Facts> facts = Optional.empty();
  private volatile Optional<Instant> scanned = Optional.empty();
  private volatile Optional<Instant> requested = Optional.empty();
  private Optional<PageRecord> stored;

  /**
   * The checksum settings and statistics of the running server.
   *
   * @param megabytesPerSecond the rate of a scan that no operator is waiting for; 0 turns such
   *     scans off
   */
  public record Facts(boolean checksums, Instant lastFailure, int megabytesPerSecond) {}

  public PageWatch(ServerContext server, Supplier<List<NodeId>> othersScanning) {
    this.server = server;
    this.file = new PageRecordFile(server.layout());
    this.othersScanning = othersScanning;
    this.stored = file.read();
    this.known = stored;
    warn();
  }

  /**
   * Returns the state of the pages for the node's report, without blocking. The time of the last
   * finished scan is read first, so that it is never reported with an older scan's result.
   */
  public Optional<NodeHealth.Pages> report() {
    Optional<Instant> ended = scanned;
    return facts.flatMap(now ->
        known.map(pages ->
            new NodeHealth.Pages(
                now.checksums(),
                pages.damage().isPresent(),
                scanning.isRunning(),
                ended,
                pages.clean().filter(_ -> now.checksums()))));
  }

  /**
   * Requests a scan at full speed. The scan that fulfills the request begins no earlier than the
   * returned time.
   */
  public synchronized Instant request() {
    Instant now = Instant.now();
    requested = Optional.of(now);
    return now;
  }

  /**
   * Brings the weekly scan forward, because there was a sign of damage at the given time, such as a
   * page error in a backup. Nothing changes if a scan that began later has finished, or if damage
   * is already known.
   */
  public synchronized void suspect(Instant at) {
    if (Stream.of(scanned, known.flatMap(PageRecord::clean))
        .flatMap(Optional::stream)
        .noneMatch(at::isBefore)) {
      known = known.map(pages -> pages.damage().isPresent() ? pages : pages.dueAt(at));
    }
  }

  public synchronized void observe(Facts now) throws IOException {
    if (stored.isPresent() && !file.exists()) {
      stored = Optional.empty();
      known = Optional.empty();
    }
    String directory = file.currentDirectory();
    boolean verifiable = now.checksums() && !server.layout().mayHaveEncryptedPages();
    facts = Optional.of(new Facts(verifiable, now.lastFailure(), now.megabytesPerSecond()));
    update(
        known
            .filter(pages -> pages.directory().equals(directory))
            .orElseGet(() -> PageRecord.of(directory, Instant.now()))
            .withFailureAt(now.lastFailure()));
  }

  /** Starts a scan if one is requested or due. Call this only while the server answers. */
  public synchronized void scanIfDue() {
    if (facts.filter(Facts::checksums).isPresent()
        && known.isPresent()
        && (requested.isPresent()
            || (rate() > 0 && known.get().isScanDue(Instant.now(), othersScanning.get())))) {
      scanning.startUnlessRunning(this::scan);
    }
  }

  /** Starts a requested scan on a standby that accepts no connections yet (A4). */
  public synchronized void scanIfRequested() {
    if (requested.isPresent()) {
      scanning.startUnlessRunning(this::scanWithoutFacts);
    }
  }

  private void scanWithoutFacts() throws IOException {
    try {
      observe(new Facts(PageScan.control(server).hasChecksums(), Instant.EPOCH, rate()));
    } catch (JobFailed unreadable) {
      throw new IOException(unreadable.getMessage(), unreadable);
    }
    if (facts.filter(Facts::checksums).isPresent()) {
      scan();
    } else {
      requested = Optional.empty();
    }
  }

  private int rate() {
    return facts.map(Facts::megabytesPerSecond).orElse(0);
  }

  private void scan() throws IOException {
    Instant started = Instant.now();
    String directory = file.currentDirectory();
    try {
      SortedSet<Path> damaged = new PageScan(server, this::throttle).run();
      Optional<String> found =
          Optional.of(damaged)
              .filter(files -> !files.isEmpty())
              .map(files ->
                  "A scan has found damaged pages in " + new RelationNames(server).describe(files));
      server.warnings().set(WarningCode.SCAN_FAILED, Optional.empty());
      end(directory, started, pages -> pages.scanned(started, found));
    } catch (JobFailed | IOException | RuntimeException failed) {
      server
          .warnings()
          .set(
              WarningCode.SCAN_FAILED,
              Optional.of(
                  "The scan for damaged pages failed, and will be repeated in an hour: "
                      + Failure.describe(failed)));
      end(directory, started, pages -> pages.dueAt(Instant.now().plus(RETRY)));
    }
  }

  /**
   * Records the end of a scan. The result is discarded if the data directory was replaced or is
   * being rewound.
   */
  private synchronized void end(String directory, Instant started, UnaryOperator<PageRecord> result)
      throws IOException {
    if (!directory.equals(file.currentDirectory()) || !DataDirectory.of(server).isIntact()) {
      server.warnings().set(WarningCode.SCAN_FAILED, Optional.empty());
      return;
    }
    try {
      update(
          result.apply(
              known
                  .filter(pages -> pages.directory().equals(directory))
                  .orElseGet(() -> PageRecord.of(directory, started))));
    } finally {
      scanned = Optional.of(started);
      requested = requested.filter(started::isBefore);
    }
  }

  private void throttle(int bytes) throws JobFailed {
    while (requested.isEmpty()
        && (rate() == 0 || PageRecord.yields(server.settings().node(), othersScanning.get()))) {
      Waits.pause(YIELDING);
    }
    if (requested.isEmpty()) {
      Waits.pause(Duration.ofSeconds(bytes).dividedBy((long) Math.max(1, rate()) << 20));
    }
  }

  private void update(PageRecord next) throws IOException {
    known = Optional.of(next);
    warn();
    if (!known.equals(stored)) {
      file.write(next);
      stored = known;
    }
  }

  private void warn() {
    server
        .warnings()
        .set(
            WarningCode.DAMAGED_PAGES,
            known
                .flatMap(PageRecord::damage)
                .map(what -> what + ". Check this machine's disks, and run regent repair."));
  }

  public void close() {
    scanning.cancel();
  }
}
