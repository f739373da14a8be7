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

/** One thing that the agent asks of the engine. Each is idempotent. */
public sealed interface Job {
  /** The servers that it streams or copies from. */
  default List<Upstream> sources() {
    return List.of();
  }

  /** Creates the database here: initdb in a side directory, roles, standby.signal, then rename. */
  record Bootstrap() implements Job {}

  /**
   * Starts the server in recovery (H1), following nothing, closed to clients, and waits until it
   * answers and has replayed all local WAL (so that its position is exact).
   */
  record Start() implements Job {}

  /**
   * The promise of a report (S2): the WAL receiver is stopped and nothing older than the coming
   * token is followed; on disk before this returns, and it survives restarts.
   *
   * @param closes whether the job also refuses new clients, which saves the promotion a reload
   */
  record Cut(Revision revision, boolean closes) implements Job {
    public Cut(Revision revision) {
      this(revision, false);
    }
  }

  /**
   * Seals the witness's store against every token older than {@code revision} (N3), and then
   * replays the WAL that only the store has (N5). The server may be restarted for that.
   */
  record FetchWal(Revision revision, WitnessOrder witness, boolean wasGranted) implements Job {
    public StoreMark store() {
      return witness.counted().orElseThrow();
    }
  }

  /**
   * Becomes, or goes on as, a standby of the given primary: starts, clones when the directory is
   * empty, rewinds when it diverged or rebuilds aside (as far as {@code remedy} goes; D1), refuses
   * another system identifier (D2). Removes an older cut. Open to readers when {@code readers}.
   *
   * @param through a standby of that primary to stream from, whenever that is of use; what is
   *     compared, rewound and copied is the primary's all the same
   * @param toOtherSite whether the primary belongs to the other site's cluster
   */
  record Follow(
      Upstream upstream,
      Remedy remedy,
      boolean readers,
      Optional<Upstream> through,
      boolean toOtherSite)
      implements Job {

    /** Returns whether the other job differs at most in its remedy. */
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
      this(upstream, remedy, readers, through, false);
    }

    /** Straight from the primary. */
    public Follow(Upstream upstream, Remedy remedy, boolean readers) {
      this(upstream, remedy, readers, Optional.empty());
    }
  }

  /**
   * Has a server in recovery replay all that it received, closed to clients, who might hold it up;
   * a paused replay is resumed. It stays in recovery.
   */
  record Replay() implements Job {}

  /**
   * Promotes in recovery through the guard, closed to clients, under a rule that acknowledges
   * nothing in the synchronous modes (S4), onto exactly {@code timeline} (S5). Returns {@link
   * JobResult.Promoted}. Already promoted onto that timeline under that token: the same result.
   *
   * @param ownTimeline the timeline that this node wrote as the last primary, if it was that (D4)
   */
  record Promote(
      Token token, TimelineId timeline, SyncRule initial, Optional<TimelineId> ownTimeline)
      implements Job {
    public Promote(Token token, TimelineId timeline, SyncRule initial) {
      this(token, timeline, initial, Optional.empty());
    }
  }

  /**
   * Puts a synchronous rule in force for every backend (S1) and reads x after that. Returns {@link
   * JobResult.SyncInForce}.
   *
   * @param opens whether the job also does the work of {@link Open}, which saves a reload
   */
  record ApplySync(Revision revision, SyncRule rule, boolean opens) implements Job {
    public ApplySync(Revision revision, SyncRule rule) {
      this(revision, rule, false);
    }
  }

  /** Admits clients (pg_hba by reload). */
  record Open() implements Job {}

  /** Refuses new clients and ends those that are there; the agent's own sessions stay. */
  record Close() implements Job {}

  /** A CHECKPOINT, so that a later stop or a peer's rewind is quick. */
  record Checkpoint() implements Job {}

  /**
   * Orderly stop for a switchover (R3): checkpoints while writable, then fast stop within {@code
   * bound}; on the bound either an immediate stop or nothing more than an abort, as chosen. Returns
   * {@link JobResult.Stopped}. Before an upgrade the target is this node itself, and every standby
   * is to receive the last WAL (U2). With {@code drainsCopy}, the stop fails unless the copies of
   * an online upgrade have every change (U8). With {@code toOtherSite}, it fails unless the target
   * has the last WAL (X2).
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

  /** Something that a person ordered once; {@code ordered} tells it from others. */
  sealed interface Ordered extends Job {
    Revision ordered();
  }

  /** Stops the server in good order; whatever is wanted of it next starts it again. */
  record Restart(Revision ordered) implements Ordered {}

  /**
   * Takes a new copy, whatever is here, and follows with it; what it replaces is kept (D1).
   *
   * @param source a standby to copy from; without one the upstream
   */
  record CopyAnew(Revision ordered, Follow follow, Optional<Upstream> source) implements Ordered {
    @Override
    public List<Upstream> sources() {
      return Stream.concat(follow.sources().stream(), source.stream()).toList();
    }
  }

  /** Has the server read its configuration files. */
  record Reload(Revision ordered) implements Ordered {}

  /** Does a task of a restore (B3, B4). It leaves the server stopped if it changes anything. */
  record RestoreStep(Revision ordered, NodeTask.Kind kind) implements Ordered {}

  /** Does this node's part of one stage of an upgrade of PostgreSQL (U1 to U4). */
  record UpgradeStep(Kind kind, Upgrade upgrade) implements Ordered {
    /** What is to be done. Only {@link #SWITCH} changes the data directory. */
    public enum Kind {
      /** As the primary that is about to stop, check again and list the relations. */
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

  /** Kills every process of the data directory through the guard and confirms none is left (V4). */
  record Kill() implements Job {}

  /**
   * A primary to follow, or a standby of it.
   *
   * @param promotedAt the end-of-recovery LSN of the promotion that began {@code timeline}
   */
  record Upstream(
      NodeId node, Endpoint endpoint, SystemId systemId, TimelineId timeline, Lsn promotedAt) {}

  /** Returns whether this is one of the short steps between two primaries. */
  default boolean isUrgent() {
    return this instanceof Cut
        || this instanceof Promote
        || (this instanceof ApplySync apply && apply.opens());
  }
}
