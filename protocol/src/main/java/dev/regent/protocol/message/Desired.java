package dev.regent.protocol.message;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.state.Promotion;
import java.util.Optional;

/** What a node is to be. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "desired")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Desired.Observe.class, name = "observe"),
  @JsonSubTypes.Type(value = Desired.Bootstrap.class, name = "bootstrap"),
  @JsonSubTypes.Type(value = Desired.Lead.class, name = "lead"),
  @JsonSubTypes.Type(value = Desired.Serve.class, name = "serve"),
  @JsonSubTypes.Type(value = Desired.HandOff.class, name = "hand-off"),
  @JsonSubTypes.Type(value = Desired.Yield.class, name = "yield"),
  @JsonSubTypes.Type(value = Desired.Stand.class, name = "stand"),
  @JsonSubTypes.Type(value = Desired.Follow.class, name = "follow"),
  @JsonSubTypes.Type(value = Desired.Pause.class, name = "pause"),
  @JsonSubTypes.Type(value = Desired.Resume.class, name = "resume"),
  @JsonSubTypes.Type(value = Desired.Retire.class, name = "retire"),
  @JsonSubTypes.Type(value = Desired.Rest.class, name = "rest")
})
public sealed interface Desired {
  /** What only the holder of {@code token} is to be, while that token lives (V7, H1). */
  sealed interface Holding extends Desired permits Lead, Serve, HandOff {
    Token token();
  }

  /** Nothing is granted yet: a directory that is there runs in recovery, following nothing. */
  record Observe() implements Desired {}

  /** Create the database here, then run it in recovery. */
  record Bootstrap() implements Desired {}

  /**
   * Take the lease under {@code token}, then promote onto {@code timeline}, closed to clients.
   *
   * @param rule while promoting: acknowledges nothing in the synchronous modes (S4)
   * @param ownTimeline present if this node was the last primary, and must therefore still have all
   *     the WAL of this timeline (D4). Older releases ignore it.
   */
  record Lead(
      Token token,
      TimelineId timeline,
      SyncRule rule,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<TimelineId> ownTimeline)
      implements Holding {
    public Lead(Token token, TimelineId timeline, SyncRule rule) {
      this(token, timeline, rule, Optional.empty());
    }
  }

  /**
   * Be the primary, under {@code rule}.
   *
   * @param sync R6: clients are admitted when k = 0 or k members of S flushed past {@code
   *     endOfRecovery}
   */
  record Serve(Token token, TimelineId timeline, SyncRule rule, SyncSet sync, Lsn endOfRecovery)
      implements Holding {}

  /** Stop for a switchover to {@code target} (R3); keep the lease until told to yield. */
  record HandOff(Token token, NodeId target, boolean immediateOnBound) implements Holding {}

  /**
   * The revoked holder: be certainly not writable, release {@code token} (V4), then stand as the
   * others do.
   */
  record Yield(Token token) implements Desired {}

  /**
   * Between primaries: run in recovery, rewind nothing, and answer a {@link ReportRequest} with the
   * receiver cut (S2).
   *
   * @param successor present if this node is about to be promoted, so that the same reload can
   *     refuse new readers. Older releases ignore it.
   */
  record Stand(@JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> successor)
      implements Desired {
    public Stand() {
      this(Optional.empty());
    }
  }

  /**
   * Be a standby of the promotion's node.
   *
   * @param remedy what may be done with a directory that does not fit (S2)
   * @param readers the primary is confirmed, so reading here is allowed
   * @param through the standby whose WAL it takes while that is of use; the primary's without one
   */
  record Follow(
      Promotion primary,
      SystemId systemId,
      Remedy remedy,
      boolean readers,
      Optional<NodeId> through)
      implements Desired {}

  /** Change nothing; the guard is disarmed (H6). */
  record Pause(Revision since) implements Desired {}

  /** Take the lease and arm the guard over PostgreSQL as it is (H6). */
  record Resume(Token token) implements Desired {}

  /** No member, or none for long: PostgreSQL stops, and its directory stays as it is (M10). */
  record Retire() implements Desired {}

  /**
   * In maintenance: a person works on this PostgreSQL, so it is left as it is, running or not; only
   * writable it must not be.
   */
  record Rest() implements Desired {}
}
