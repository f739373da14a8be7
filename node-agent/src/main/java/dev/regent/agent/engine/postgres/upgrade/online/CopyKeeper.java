package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.recovery.RecoveryMinimums;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.upgrade.Upgrade;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Builds this node's copy ({@link CopyServer}), and keeps it running and replicating. On the
 * source, which is the node of the primary, the copy subscribes to the live server. On a standby,
 * it streams from the source's copy. One thread calls this class repeatedly.
 */
final class CopyKeeper {
  private static final Duration RETRY = Duration.ofSeconds(30);

  private final CopyServer copy;

  /** The revision of the upgrade stage for which the copy's running server has been set up. */
  private Optional<Revision> connectedFor = Optional.empty();

  private int databases;
  private Optional<FailedAttempt> lastAttempt = Optional.empty();

  private record FailedAttempt(long endedAt, String why) {}

  CopyKeeper(CopyServer copy) {
    this.copy = copy;
  }

  CopyServer copy() {
    return copy;
  }

  /**
   * Builds, starts or checks the copy as needed. Returns true if the upgrade is waiting for the
   * copies to synchronize, this node is the source, and all copies have caught up.
   */
  boolean maintain(Upgrade upgrade) throws JobFailed, IOException {
    // A shortage of space ends the upgrade only until the clients are first switched to the new
    // version. After that, the copy has the version that they may have to return to, so only the
    // operator may give it up.
    if (upgrade.switches() == 0 && copy.live().needsRoom().get() && copy.directory().exists()) {
      throw OnlineUpgrade.failed(
          "the copy was given up, because this node is short of disk space; free some space, and"
              + " start the upgrade again");
    }
    if (upgrade.source().equals(copy.live().settings().node())) {
      return asSource(upgrade);
    }
    asStandby(upgrade);
    return false;
  }

  private boolean asSource(Upgrade upgrade) throws JobFailed, IOException {
    if (!copy.directory().exists()) {
      if (upgrade.switches() > 0) {
        throw OnlineUpgrade.failed(copy.directory().path() + " is missing");
      }
      copy.live().requireWritable();
      makeFirstCopy(upgrade);
    }
    boolean isNewStage = !connectedFor.equals(Optional.of(upgrade.since()));
    if (isNewStage || !copy.isRunning()) {
      connect(upgrade);
    }
    Publisher.SlotCount slots = new Publisher(copy.live()).slots(upgrade.switches());
    if (slots.intact() < databases) {
      throw OnlineUpgrade.failed(
          "a replication slot of the upgrade was dropped, or has lost its WAL; if the copy was too"
              + " slow, raise max_slot_wal_keep_size");
    }
    if (slots.active() < databases) {
      new Subscriber(copy, upgrade.switches()).overrideLibraries();
      throw OnlineUpgrade.notNow(
          "the copy does not apply the changes; see " + copy.server().settings().logFile());
    }
    if (upgrade.stage() != Upgrade.Stage.SYNCHRONIZING) {
      return false;
    }
    try (Handover handover = Handover.open(copy, upgrade.switches())) {
      return handover.lag().isEmpty();
    }
  }

  private void connect(Upgrade upgrade) throws JobFailed, IOException {
    connectedFor = Optional.empty();
    if (!copy.isRunning()) {
      copy.start(Optional.empty());
    }
    copy.dropSlotsBut(
        copy.server().peers().now().stream()
            .map(peer -> PostgresSettings.slotOf(peer.node()))
            .toList());
    databases = new Databases(copy.server()).names().size();
    new Subscriber(copy, upgrade.switches()).subscribe();
    connectedFor = Optional.of(upgrade.since());
  }

  private void asStandby(Upgrade upgrade) throws JobFailed, IOException {
    var upstream =
        new Job.Upstream(
            upgrade.source(),
            copy.endpointOn(upgrade.source()),
            upgrade.inactiveSystemId(),
            TimelineId.NONE,
            Lsn.ZERO);
    if (!copy.directory().exists() && !cloneSource(upstream, upgrade)) {
      return;
    }
    if (!copy.isRunning()) {
      copy.start(Optional.of(upstream));
      connectedFor = Optional.empty();
    }
    if (connectedFor.isEmpty()) {
      copy.dropSlotsBut(List.of());
      connectedFor = Optional.of(upgrade.since());
    }
    try (SqlSession own = copy.server().sessions().fresh()) {
      if (new RecoveryMinimums(copy.server()).stopIfTooLow(own)
          || own.isTrue(
              "SELECT count(*) > 0 FROM pg_stat_wal_receiver WHERE status = 'streaming'")) {
        return;
      }
    }
    if (hasLostWal(upstream)) {
      copy.directory().delete();
    }
    throw OnlineUpgrade.notNow(
        "the copy does not stream from the copy on %s; see %s"
            .formatted(upgrade.source(), copy.server().settings().logFile()));
  }

  /**
   * Copies the source's copy to this node. Returns false while the source is still making its own
   * copy.
   */
  private boolean cloneSource(Job.Upstream upstream, Upgrade upgrade)
      throws JobFailed, IOException {
    try (SqlSession source = copy.server().sessions().on(upstream.endpoint())) {
      String found = source.value("SELECT system_identifier FROM pg_control_system()");
      if (!Long.toUnsignedString(Long.parseLong(found)).equals(upstream.systemId().digits())) {
        throw OnlineUpgrade.notNow("another PostgreSQL server listens on " + upstream.endpoint());
      }
      copyFrom(upstream, source);
      return true;
    } catch (JobFailed.Sql notYet) {
      if (upgrade.stage() == Upgrade.Stage.SYNCHRONIZING && notYet.state().matches("08001|57P03")) {
        return false;
      }
      throw notYet;
    }
  }

  private boolean hasLostWal(Job.Upstream upstream) throws JobFailed {
    try (SqlSession source = copy.server().sessions().on(upstream.endpoint())) {
      return source.isTrue(
          "SELECT count(*) = 0 FROM pg_replication_slots s WHERE slot_name = ?"
              + " AND to_json(s) ->> 'wal_status' IS DISTINCT FROM 'lost'",
          PostgresSettings.slotOf(copy.server().settings().node()));
    }
  }

  /**
   * Makes the source's copy. Any failure ends the upgrade, because a second attempt is impossible:
   * pg_upgrade fills an empty cluster that was created when the upgrade was prepared, and can use
   * it only once.
   */
  private void makeFirstCopy(Upgrade upgrade) throws JobFailed {
    try {
      new CopyBuilder(copy).fromLiveServer(upgrade.plan());
    } catch (JobFailed | IOException failed) {
      throw OnlineUpgrade.failed("the copy could not be made: " + Failure.describe(failed));
    }
  }

  /**
   * Takes a base backup of the source's copy. A failure does not end the upgrade, but the next
   * attempt waits for {@link #RETRY}, because each attempt puts load on both nodes.
   */
  private void copyFrom(Job.Upstream upstream, SqlSession source) throws JobFailed, IOException {
    Waits waits = copy.server().waits();
    if (lastAttempt.filter(last -> !waits.passed(last.endedAt(), RETRY)).isEmpty()) {
      // Check first that the live server answers, which takes a while after the node's start. A
      // failure here does not count as an attempt.
      copy.live().sessions().fresh().close();
      try {
        new CopyBuilder(copy).fromSource(upstream, source);
        return;
      } catch (JobFailed | IOException failed) {
        lastAttempt = Optional.of(new FailedAttempt(waits.now(), Failure.describe(failed)));
        copy.directory().deleteDraft();
      }
    }
    throw OnlineUpgrade.notNow("the copy could not be made: " + lastAttempt.orElseThrow().why());
  }
}
