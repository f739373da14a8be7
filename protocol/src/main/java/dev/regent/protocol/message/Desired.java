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
import java.util.List;
import java.util.Optional;

/** The state that an {@link Instruction} tells a node to reach. */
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
  /**
   * A desired state that only the holder of {@code token} may have, and only while that token is
   * not dead (V7, H1).
   */
  sealed interface Holding extends Desired permits Lead, Serve, HandOff {
    Token token();
  }

  /**
   * No primary has been granted yet. If the node has a data directory, PostgreSQL runs in recovery
   * and follows no server.
   */
  record Observe() implements Desired {}

  /** Create the database cluster on this node, and then run it in recovery. */
  record Bootstrap() implements Desired {}

  /**
   * Take the lease under {@code token}, then promote onto {@code timeline}, closed to clients.
   *
   * @param rule the value of {@code synchronous_standby_names} during the promotion. In the
   *     synchronous modes it lets no commit be acknowledged (S4).
   * @param ownTimeline present if this node was the last primary, and must therefore still have all
   *     the WAL of this timeline (A2). Older releases ignore it.
   * @param lossAccepted present if the other nodes may give up acknowledged WAL that this node
   *     lacks
   */
  record Lead(
      Token token,
      TimelineId timeline,
      SyncRule rule,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<TimelineId> ownTimeline,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> lossAccepted)
      implements Holding {
    public Lead(Token token, TimelineId timeline, SyncRule rule) {
      this(token, timeline, rule, Optional.empty(), Optional.empty());
    }
  }

  /**
   * Serve as the primary, with {@code rule} for synchronous replication.
   *
   * @param sync the ledger's synchronous set S, of which k members confirm each commit. Clients are
   *     admitted when k = 0, or when k members have flushed past {@code endOfRecovery} (R6).
   */
  record Serve(Token token, TimelineId timeline, SyncRule rule, SyncSet sync, Lsn endOfRecovery)
      implements Holding {}

  /**
   * Stop for a switchover to {@code target} (R3), and keep the lease until the desired state
   * becomes {@link Yield}.
   *
   * @param immediateOnBound whether to stop in immediate mode if the shutdown takes too long.
   *     Otherwise the switchover is aborted.
   */
  record HandOff(Token token, NodeId target, boolean immediateOnBound) implements Holding {}

  /**
   * The state of a revoked holder. It makes certain that PostgreSQL is not writable, releases
   * {@code token} (V4), and then behaves as in {@link Stand}.
   */
  record Yield(Token token) implements Desired {}

  /**
   * The state while there is no primary. The node runs in recovery and is not rewound. When the
   * leader asks for its WAL position with a {@link ReportRequest}, it disconnects its WAL receiver
   * before it answers (S2).
   *
   * @param successor present if this node is about to be promoted. The configuration reload that
   *     disconnects the WAL receiver then also closes the server to new clients, so that the
   *     promotion needs one reload fewer. Older releases ignore it.
   */
  record Stand(@JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> successor)
      implements Desired {
    public Stand() {
      this(Optional.empty());
    }
  }

  /**
   * Run as a standby of the promoted node.
   *
   * @param remedy what may be done to a data directory that cannot follow the primary (S2)
   * @param readers whether this node may admit read-only clients
   * @param through the standby to stream from for as long as that works; if empty, the node streams
   *     from the primary
   * @param nearby the standbys in this node's zone, which are preferred as the source of a new base
   *     backup when the primary is in another zone (Z5); absent if there are none
   */
  record Follow(
      Promotion primary,
      SystemId systemId,
      Remedy remedy,
      boolean readers,
      Optional<NodeId> through,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<NodeId>> nearby)
      implements Desired {}

  /** Change nothing, and disarm the guard (H6). */
  record Pause(Revision since) implements Desired {}

  /** Take the lease and arm the guard, leaving PostgreSQL in its current state (H6). */
  record Resume(Token token) implements Desired {}

  /**
   * The node is not a member, or soon will not be. PostgreSQL stops, and its data directory stays
   * as it is (M10).
   */
  record Retire() implements Desired {}

  /**
   * The node is in maintenance. Regent leaves PostgreSQL running or stopped as the operator has it,
   * and only makes sure that it is not writable.
   */
  record Rest() implements Desired {}
}
