package dev.regent.agent.service.backup;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.Catalog;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.upgrade.Upgrade;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the backup repository periodically, on a thread of its own. The primary lists the whole
 * archive. A standby does so only on request, and otherwise just checks that it could use the
 * repository after a promotion. If there is a second repository, every node lists it.
 */
final class CatalogWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogWatch.class);
  private static final Duration INTERVAL = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The time that a new primary gets to archive the WAL that the old primary had not archived. */
  private static final Duration SETTLING = Duration.ofSeconds(30);

  /**
   * The contents of the repository at one time.
   *
   * @param by this node's period as the primary, if it was the primary when it read the repository
   * @param isSettled whether it had been the primary for {@link #SETTLING}, so that a gap is a real
   *     loss and not a segment that is about to be archived
   */
  record Reading(
      String repository, Catalog catalog, Instant at, Optional<Tenure> by, boolean isSettled) {}

  /**
   * What the second repository holds, or why that is unknown. Both fields are empty if there is no
   * second repository.
   */
  record Second(Optional<Catalog> catalog, Optional<String> trouble) {
    boolean lacksBackup(TimelineId timeline) {
      return catalog.filter(known -> known.summary(timeline).openPeriod().isEmpty()).isPresent();
    }
  }

  private final ServerContext server;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("catalog").factory());
  private final AtomicLong requests = new AtomicLong();
  private volatile long answered;
  private volatile Optional<Reading> latest = Optional.empty();
  private volatile Optional<String> trouble = Optional.empty();

  private volatile Optional<SystemId> replaced = Optional.empty();
  private volatile Optional<SystemId> own = Optional.empty();
  private volatile List<Catalog> earlier = List.of();
  private volatile Second second = new Second(Optional.empty(), Optional.empty());
  private Future<?> running = CompletableFuture.completedFuture(true);
  private Optional<Started> started = Optional.empty();

  /**
   * The start of the last reading.
   *
   * @param settled this node's period as the primary, if that had lasted for {@link #SETTLING}
   */
  private record Started(long nanos, PgBackRest tool, Optional<Tenure> settled) {}

  CatalogWatch(ServerContext server) {
    this.server = server;
  }

  /** Requests that the repository be read soon. Any thread may call this. */
  void request() {
    requests.incrementAndGet();
  }

  /**
   * Notes the current system identifier, and the one that a major upgrade has replaced. If the
   * repository's pgBackRest stanza still has the replaced identifier, the primary runs
   * stanza-upgrade.
   */
  void follow(DatabaseState state) {
    own = state.systemId();
    replaced = state.upgrade().filter(one -> one.switches() > 0).map(Upgrade::inactiveSystemId);
  }

  boolean isRequested() {
    return requests.get() > answered;
  }

  /**
   * Returns what the repository holds for each major version that the cluster ran before an
   * upgrade, oldest first.
   */
  List<Catalog> earlier() {
    return earlier;
  }

  Second second() {
    return second;
  }

  Optional<Reading> latest() {
    return latest;
  }

  /** Returns why the last attempt to read the repository failed, if it did. */
  Optional<String> trouble() {
    return trouble;
  }

  /** Begins a reading if one is due. Only the thread of {@link BackupService} calls this. */
  void readIfDue(PgBackRest tool, Optional<Tenure> primary) {
    Optional<Tenure> settled = primary.filter(this::isSettled);
    Duration pause = trouble.isPresent() ? RETRY : INTERVAL;
    boolean isRecent =
        started
            .filter(last -> last.tool().equals(tool))
            .filter(last -> settled.isEmpty() || settled.equals(last.settled()))
            .filter(last -> !server.waits().passed(last.nanos(), pause))
            .isPresent();
    if (running.isDone() && (isRequested() || !isRecent)) {
      started = Optional.of(new Started(server.waits().now(), tool, settled));
      running = thread.submit(() -> check(tool, primary));
    }
  }

  private boolean isSettled(Tenure primary) {
    return server.waits().passed(primary.sinceNanos(), SETTLING);
  }

  private void check(PgBackRest tool, Optional<Tenure> primary) {
    long asked = requests.get();
    try {
      tool.requireFit(Versions.of(server.layout()));
      if (asked > answered || primary.isPresent()) {
        read(tool, primary);
        earlier = tool.earlierCatalogs();
      } else {
        requireStanza(tool.repository(), tool.info().systemId());
      }
      readSecond(tool, primary);
      trouble = Optional.empty();
    } catch (BackupFailed failed) {
      trouble = Optional.of("cannot read the backup repository: " + failed.reason());
    } catch (RuntimeException unforeseen) {
      LOG.error("Reading the backup repository failed with an internal error", unforeseen);
      trouble =
          Optional.of(
              "cannot read the backup repository: an internal error, which is in the daemon's log");
    } finally {
      answered = asked;
    }
  }

  /** Reads the repository now. Readings never overlap, so the last result is the newest. */
  synchronized Catalog read(PgBackRest tool, Optional<Tenure> primary) throws BackupFailed {
    boolean isSettled = primary.filter(this::isSettled).isPresent();
    Catalog catalog = upgraded(tool, primary);
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    latest = Optional.of(new Reading(tool.repository().id(), catalog, now, primary, isSettled));
    requireStanza(tool.repository(), catalog.systemId());
    trouble = Optional.empty();
    return catalog;
  }

  /**
   * Reads one repository. A primary first runs stanza-upgrade if the stanza belongs to another
   * major version of this database cluster.
   */
  private Catalog upgraded(PgBackRest tool, Optional<Tenure> primary) throws BackupFailed {
    Catalog catalog = tool.catalog();
    if (primary.isPresent()
        && catalog.systemId().isPresent()
        && (catalog.systemId().equals(replaced)
            || isRebuiltFromEarlier(tool, catalog, primary.get()))) {
      tool.upgradeStanza();
      return tool.catalog();
    }
    return catalog;
  }

  /**
   * Returns whether the cluster was rebuilt from a backup that was taken before a major upgrade.
   * The cluster's system identifier is then one that the stanza had before that upgrade. Its
   * timeline is also far above the highest one in the archive, because {@code regent setup
   * --from-backup} skips the timelines that the lost nodes may have used. Nothing else produces
   * that combination.
   */
  private boolean isRebuiltFromEarlier(PgBackRest tool, Catalog catalog, Tenure primary)
      throws BackupFailed {
    return !catalog.systemId().equals(own)
        && primary.timeline().compareTo(catalog.highestTimeline().withUnseen()) > 0
        && tool.info().earlier().stream().anyMatch(one -> one.systemId().equals(own));
  }

  /**
   * Reads the second repository, if there is one. A failure is returned and not thrown, so that the
   * reading of the first repository still succeeds.
   */
  synchronized Second readSecond(PgBackRest tool, Optional<Tenure> primary) {
    Optional<Catalog> found = Optional.empty();
    Optional<String> failure = Optional.empty();
    if (tool.each().size() > 1) {
      try {
        Catalog catalog = upgraded(tool.each().getLast(), primary);
        requireStanza(tool.repository().parts().getLast(), catalog.systemId());
        found = Optional.of(catalog);
      } catch (BackupFailed failed) {
        failure = Optional.of("cannot read " + failed.inSecondRepository().reason());
      }
    }
    second = new Second(found, failure);
    return second;
  }

  private static void requireStanza(Repository repository, Optional<SystemId> found)
      throws BackupFailed {
    if (found.isEmpty()) {
      throw new BackupFailed(
          "%s is missing; check that its storage is mounted on this node".formatted(repository));
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
