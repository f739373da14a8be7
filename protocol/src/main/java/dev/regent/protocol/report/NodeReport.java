package dev.regent.protocol.report;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.text.Limit;
import dev.regent.protocol.text.MessageText;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What an agent tells every voter of its node, each beat and at once on a change.
 *
 * @param sequence rises with every report of a session; an older one is dropped
 * @param obeyed the last Instruction obeyed (L5)
 * @param directoryIntact not rewound, rebuilt or replaced since its last promotion (S2)
 * @param open PostgreSQL admits clients
 * @param lease the token under which the lease is held and live now
 * @param dead the newest token that is dead for this session (V7)
 * @param cut the promise of S2, answering a {@code ReportRequest}
 * @param leader the leader last heard and how long ago it was, in milliseconds (R7)
 * @param answered the voters that acked this or the former round of its lease: those that hear it
 *     and that it hears (R7); empty from a release that did not say so
 * @param look which look {@code postgres} is from, since reports repeat one: another look has
 *     another number (S1); empty from a release that did not say so
 * @param warnings what a person should mend on this node though nothing failed yet; empty from a
 *     release that did not say so
 * @param recovery how recovery gets on while it has something left to do; empty else, and from a
 *     release that did not say so
 * @param notWritableMillis for how long PostgreSQL has not been writable; empty while it is, and
 *     from a release that did not say so
 * @param taskDone the order of the last task that was done
 * @param copying how a copy of the database gets on that is being made here
 * @param watchdogTtl the lease for which the node's kernel watchdog is set up, if it has one (H4)
 * @param silences the node's recent silences as the primary; empty from an older release
 * @param pooler empty unless the managed pooler is enabled
 * @param checksCommitLibrary empty from a release that neither loads the commit library nor warns
 *     of its absence (S6)
 * @param health empty from release 0.3.0 or older, and for openGauss
 * @param relay empty unless this node sends its WAL to the witness
 */
public record NodeReport(
    Session session,
    long sequence,
    Revision obeyed,
    boolean paused,
    PostgresView postgres,
    boolean directoryIntact,
    boolean open,
    Optional<Token> lease,
    Optional<Token> dead,
    Optional<Cut> cut,
    Optional<Promoted> promoted,
    Optional<Sync> sync,
    Optional<Stopped> stopped,
    Optional<Problem> problem,
    Optional<LeaderHeard> leader,
    Optional<List<NodeId>> answered,
    Optional<Long> look,
    @Limit(items = 32) Optional<List<Warning>> warnings,
    Optional<Recovery> recovery,
    Optional<Long> notWritableMillis,
    Optional<Revision> taskDone,
    Optional<Copying> copying,
    Optional<Duration> watchdogTtl,
    Optional<SilenceSummary> silences,
    Optional<PoolerReport> pooler,
    Optional<Boolean> checksCommitLibrary,
    Optional<NodeHealth> health,
    Optional<RelayReport> relay) {

  /**
   * The answer to a report request: the WAL receiver stays disconnected under {@code revision}.
   *
   * @param fetched the witness's store, once this node has sealed it and has all of its WAL (N5)
   */
  public record Cut(Revision revision, long request, Optional<StoreId> fetched) {
    public Cut(Revision revision, long request) {
      this(revision, request, Optional.empty());
    }
  }

  /** PostgreSQL left recovery under this token. */
  public record Promoted(Token token, TimelineId timeline, Lsn endOfRecovery) {}

  /** The rule is in force for every backend since {@code revision}; x was read after that (S1). */
  public record Sync(Revision revision, SyncRule rule, Lsn x) {}

  /** Stopped for a switchover away from {@code token}; the target must have WAL up to here (R3). */
  public record Stopped(Token token, Lsn shutdownCheckpointEnd) {}

  /** What keeps the agent from reaching the state of its Instruction. */
  public record Problem(
      Revision revision,
      @Limit(bytes = Limit.CODE_BYTES) String code,
      @Limit(bytes = Limit.MESSAGE_BYTES) String message,
      boolean retry) {

    /** Every reader sees the message, which may quote PostgreSQL's log. */
    public Problem {
      message = MessageText.forReaders(message);
    }

    /** Whether another grant to the same node would likely end the same way. */
    public boolean barsPromotion() {
      return code.equals(ProblemCode.PRE_PROMOTE.text())
          || code.equals(ProblemCode.NOT_PROMOTED.text());
    }
  }

  /**
   * A condition that will do harm later, such as invalid pg_hba.conf rules. The agent continues.
   *
   * @param code the text of a {@link WarningCode}; a node has at most one warning for each code
   * @param message what is wrong, where, and what to do
   */
  public record Warning(
      @Limit(bytes = Limit.CODE_BYTES) String code,
      @Limit(bytes = Limit.MESSAGE_BYTES) String message) {

    /** Every reader sees the message, which may quote PostgreSQL's log. */
    public Warning {
      message = MessageText.forReaders(message);
    }

    public boolean is(WarningCode known) {
      return code.equals(known.text());
    }

    /** Returns why a node with this warning would serve badly as the primary, if it would. */
    public static Optional<String> impairment(String code) {
      if (code.equals(WarningCode.DAMAGED_PAGES.text())) {
        return Optional.of("has damaged pages");
      }
      if (code.equals(WarningCode.WRITES_STOPPED.text())) {
        return Optional.of("has too little free space for writes");
      }
      return Optional.of("cannot open new sessions")
          .filter(_ -> code.equals(WarningCode.NEW_SESSIONS.text()));
    }

    /** Returns why the promotion of a node with this warning would fail, if it would. */
    public static Optional<String> promotionObstacle(String code) {
      if (code.equals(WarningCode.VOLUME_FULL.text())) {
        return Optional.of("its data or WAL volume is full or read-only");
      }
      return code.equals(WarningCode.NO_WATCHDOG.text())
          ? Optional.of("its required watchdog cannot be used")
          : Optional.empty();
    }
  }

  /**
   * A recovery that is not through.
   *
   * @param bytesPerSecond of WAL that it replays, as seen lately; 0 when that is not known yet
   * @param stillMillis for how long it has done nothing
   */
  public record Recovery(long bytesPerSecond, long stillMillis) {}

  /**
   * A copy that is being made.
   *
   * @param done bytes that are here
   * @param total bytes that there will be, about
   * @param sinceMillis for how long it has been made
   */
  public record Copying(long done, long total, long sinceMillis) {
    /** How much is done, of a hundred; never all before it is over. */
    public int percent() {
      return total <= 0 ? 0 : (int) Math.min(99, done * 100 / total);
    }

    /** How long the rest takes at the pace so far; empty when nobody can tell. */
    public Optional<Duration> timeLeft() {
      return done <= 0 || sinceMillis <= 0
          ? Optional.empty()
          : Optional.of(
              Duration.ofMillis((long) ((double) Math.max(0, total - done) / done * sinceMillis)));
    }
  }

  /** The newest leader heard, and for how long it has been silent. */
  public record LeaderHeard(Term term, long silentMillis) {}

  /** How long it takes to replay what is left, at the pace seen; empty when nobody can tell. */
  public Optional<Duration> replayTime() {
    long left = postgres.unreplayed();
    return left == 0
        ? Optional.of(Duration.ZERO)
        : recovery
            .filter(known -> known.bytesPerSecond() > 0)
            .map(known -> Duration.ofMillis(left * 1000 / known.bytesPerSecond()));
  }

  /** The same report with what the daemon knows and the agent does not. */
  public NodeReport with(
      SilenceSummary summary, Optional<PoolerReport> poolerNow, Optional<NodeHealth> healthNow) {
    return new NodeReport(
        session,
        sequence,
        obeyed,
        paused,
        postgres,
        directoryIntact,
        open,
        lease,
        dead,
        cut,
        promoted,
        sync,
        stopped,
        problem,
        leader,
        answered,
        look,
        warnings,
        recovery,
        notWritableMillis,
        taskDone,
        copying,
        watchdogTtl,
        Optional.of(summary),
        poolerNow,
        checksCommitLibrary,
        healthNow,
        relay);
  }

  /** Whether the node has announced that it is shutting down. */
  public boolean announcesStop() {
    return warns(WarningCode.STOPPING);
  }

  public boolean warns(WarningCode code) {
    return warnings.orElse(List.of()).stream().anyMatch(one -> one.is(code));
  }

  /** Returns why this node would serve badly. It remains a candidate in a failover (Q3). */
  public Optional<String> impairment() {
    return warnings.orElse(List.of()).stream()
        .flatMap(one -> Warning.impairment(one.code()).stream())
        .findFirst();
  }

  /** Returns why a promotion of this node would fail, if one of its warnings shows that. */
  public Optional<String> promotionObstacle() {
    return warnings.orElse(List.of()).stream()
        .flatMap(one -> Warning.promotionObstacle(one.code()).stream())
        .findFirst();
  }

  /** Whether PostgreSQL would commit under a live lease: what {@code /primary} answers. */
  public boolean isWritable() {
    return postgres.status() == PostgresStatus.PRIMARY && lease.isPresent();
  }
}
