package dev.regent.agent.engine;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.witness.StoreMark;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A task that the agent gives to the engine. Every job is idempotent. */
public sealed interface Job {
  /** Returns the servers from which this job streams or copies. */
  default List<Upstream> sources() {
    return List.of();
  }

  /**
   * Creates the database cluster on this node. It runs initdb in a directory beside the data
   * directory, creates the roles and standby.signal, and then renames that directory to the data
   * directory.
   */
  record Bootstrap() implements Job {}

  /**
   * Starts the server in recovery (H1), without an upstream and closed to clients. It waits until
   * the server answers and has replayed all local WAL, so that its position is exact.
   */
  record Start() implements Job {}

  /**
   * Stops the WAL receiver, and promises that the server will receive no more WAL from any earlier
   * primary. A standby must make this promise before its WAL position counts in a failover (S2).
   * Before the job ends, the promise is stored with {@code revision} in a file, the cut marker, so
   * it survives restarts.
   *
   * @param closes whether the job also closes the server to new clients, so that a later promotion
   *     needs no reload for that
   */
  record Cut(Revision revision, boolean closes) implements Job {
    public Cut(Revision revision) {
      this(revision, false);
    }
  }

  /**
   * Fetches WAL from the witness. It first makes the witness's WAL store refuse every fencing token
   * older than {@code revision} (N3), and then replays the WAL that only the store has (N5). The
   * server may be restarted for that.
   *
   * @param wasGranted whether this node held the fencing token that was revoked last
   */
  record FetchWal(Revision revision, WitnessOrder witness, boolean wasGranted) implements Job {
    public StoreMark store() {
      return witness.counted().orElseThrow();
    }
  }

  /**
   * Makes or keeps the server a standby of the given primary, and starts it if necessary. An empty
   * data directory is cloned. A diverged one is rewound or reinitialized, as far as {@code remedy}
   * allows (D1). A different system identifier is refused (D2). The marker of an earlier {@link
   * Cut} is removed.
   *
   * @param readers whether the standby accepts clients
   * @param through another standby of that primary to stream from (cascading) whenever that is
   *     useful. Comparisons, rewinds and copies do not use it.
   * @param toOtherSite whether the primary belongs to the other site's cluster
   * @param nearby the standbys that are preferred to the primary as the source of a new copy (Z5).
   *     A change of this list does not cancel a running copy.
   */
  record Follow(
      Upstream upstream,
      Remedy remedy,
      boolean readers,
      Optional<Upstream> through,
      boolean toOtherSite,
      List<Upstream> nearby)
      implements Job {

    /** Returns whether the other job has the same upstream, cascading standby and client access. */
    public boolean hasSameGoalAs(Follow other) {
      return other.upstream.equals(upstream)
          && other.readers == readers
          && other.through.equals(through);
    }

    @Override
    public List<Upstream> sources() {
      return Stream.concat(Stream.of(upstream), through.stream()).toList();
    }

    /** Follows a primary of this site. */
    public Follow(Upstream upstream, Remedy remedy, boolean readers, Optional<Upstream> through) {
      this(upstream, remedy, readers, through, false, List.of());
    }

    /** Follows a primary of this site directly, without cascading. */
    public Follow(Upstream upstream, Remedy remedy, boolean readers) {
      this(upstream, remedy, readers, Optional.empty());
    }
  }

  /**
   * Makes a standby replay all WAL that it has received, and resumes a paused replay. The server is
   * closed to clients, because they could delay the replay. It stays in recovery.
   */
  record Replay() implements Job {}

  /**
   * Promotes the server through the guard onto exactly {@code timeline} (S5), and returns {@link
   * JobResult.Promoted}. The server stays closed to clients. If it was already promoted onto that
   * timeline under that token, the result is the same.
   *
   * @param initial the {@code synchronous_standby_names} with which the server leaves recovery. In
   *     the synchronous modes, it lets no commit be acknowledged (S4).
   * @param ownTimeline the timeline that this node wrote, if it was the last primary. No standby
   *     can have more of that timeline unless this node has lost WAL (A2).
   * @param lossAccepted whether the other nodes may give up acknowledged WAL that this node lacks
   */
  record Promote(
      Token token,
      TimelineId timeline,
      SyncRule initial,
      Optional<TimelineId> ownTimeline,
      boolean lossAccepted)
      implements Job {
    public Promote(Token token, TimelineId timeline, SyncRule initial) {
      this(token, timeline, initial, Optional.empty(), false);
    }
  }

  /**
   * Puts a {@link SyncRule}, from which {@code synchronous_standby_names} is derived, in force for
   * every backend (S1), and then reads the insert LSN. Returns {@link JobResult.SyncInForce}.
   *
   * @param opens whether the job also does the work of {@link Open}, which saves a reload. If
   *     commits are not yet known to wait as the rule requires, it admits clients last.
   */
  record ApplySync(Revision revision, SyncRule rule, boolean opens) implements Job {
    public ApplySync(Revision revision, SyncRule rule) {
      this(revision, rule, false);
    }
  }

  /** Admits clients by changing and reloading the {@code pg_hba.conf} rules. */
  record Open() implements Job {}

  /** Refuses new clients and disconnects existing ones. The agent's own sessions stay. */
  record Close() implements Job {}

  /**
   * Runs a CHECKPOINT, so that a later stop or a rewind is quick.
   *
   * @param afterPromotion whether this is the first checkpoint on a new timeline, which is skipped
   *     if PostgreSQL has already completed it
   */
  record Checkpoint(boolean afterPromotion) implements Job {
    public Checkpoint() {
      this(false);
    }
  }

  /**
   * Stops the primary for a switchover (R3), and returns {@link JobResult.Stopped}. It runs a
   * checkpoint while the server is still writable, and then a fast shutdown within {@code bound}.
   * If that time runs out, {@code immediateOnBound} chooses between an immediate shutdown and
   * aborting.
   *
   * <p>Before an upgrade, the target is this node itself, and every standby must receive the last
   * WAL (U2). With {@code drainsCopy}, the stop fails unless the servers that run the other major
   * version in an online upgrade have every change (U8). With {@code toOtherSite}, it fails unless
   * the target has the last WAL (X2).
   */
  record StopForSwitchover(
      NodeId target,
      Duration bound,
      boolean immediateOnBound,
      boolean drainsCopy,
      boolean toOtherSite)
      implements Job {
    /** A stop within one site that has nothing to do with an online upgrade. */
    public StopForSwitchover(NodeId target, Duration bound, boolean immediateOnBound) {
      this(target, bound, immediateOnBound, false, false);
    }
  }

  /** A one-time job that an operator ordered. The revision {@code ordered} identifies the order. */
  sealed interface Ordered extends Job {
    Revision ordered();
  }

  /** Shuts the server down cleanly. The next job that needs the server starts it again. */
  record Restart(Revision ordered) implements Ordered {}

  /**
   * Reinitializes the standby whatever its state, and then follows the upstream. The old data
   * directory is kept (D1), unless {@code inPlace} is set.
   *
   * @param source a standby to copy from instead of the upstream
   * @param inPlace whether the old data directory is deleted before the copy begins
   */
  record Reinitialize(Revision ordered, Follow follow, Optional<Upstream> source, boolean inPlace)
      implements Ordered {
    /** Keeps the old directory. */
    public Reinitialize(Revision ordered, Follow follow, Optional<Upstream> source) {
      this(ordered, follow, source, false);
    }

    @Override
    public List<Upstream> sources() {
      return Stream.concat(follow.sources().stream(), source.stream()).toList();
    }
  }

  /** Makes the server reload its configuration files. */
  record Reload(Revision ordered) implements Ordered {}

  /**
   * Does one step of a point-in-time restore, such as putting the restored copy in place of the
   * data directory (B3, B4). It leaves the server stopped if it changes anything.
   */
  record RestoreStep(Revision ordered, NodeTask.Kind kind) implements Ordered {}

  /** Does this node's part of one stage of an upgrade of PostgreSQL (U1 to U4). */
  record UpgradeStep(Kind kind, Upgrade upgrade) implements Ordered {
    /** What is to be done. Only {@link #SWITCH} changes the data directory. */
    public enum Kind {
      /**
       * As the primary that is about to stop, repeat the checks for obstacles to the upgrade, and
       * list the relations.
       */
      INVENTORY,
      /** As the stopped primary, run pg_upgrade on a copy of the catalogs. */
      CONVERT,
      /** As a standby, replay all WAL and write every page to disk. */
      FLUSH,
      /** Build the new data directory from the new catalogs and this node's own relation files. */
      LINK,
      /** Set the old data directory aside, and put the new one in its place if there is one. */
      SWITCH
    }

    @Override
    public Revision ordered() {
      return upgrade.since();
    }
  }

  /**
   * Has the guard kill every process of the data directory, and succeeds only if none is left (V4).
   */
  record Kill() implements Job {}

  /**
   * A primary to follow, or one of its standbys.
   *
   * @param promotedAt the end-of-recovery LSN of the promotion that began {@code timeline}
   */
  record Upstream(
      NodeId node, Endpoint endpoint, SystemId systemId, TimelineId timeline, Lsn promotedAt) {}

  /**
   * Returns whether this is one of the short steps that clients wait for during a change of
   * primary.
   */
  default boolean isUrgent() {
    return this instanceof Cut
        || this instanceof Promote
        || (this instanceof ApplySync apply && apply.opens());
  }
}
