package dev.regent.protocol.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Session;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.event.RevokeReason;
import java.util.Optional;

/**
 * The stage of a database cluster on its way from one primary to the next. There is at most one
 * role transition at a time (R4).
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "phase")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Phase.Vacant.class, name = "vacant"),
  @JsonSubTypes.Type(value = Phase.Bootstrapping.class, name = "bootstrapping"),
  @JsonSubTypes.Type(value = Phase.Granted.class, name = "granted"),
  @JsonSubTypes.Type(value = Phase.Primary.class, name = "primary"),
  @JsonSubTypes.Type(value = Phase.SwitchingOver.class, name = "switching-over"),
  @JsonSubTypes.Type(value = Phase.Revoked.class, name = "revoked"),
  @JsonSubTypes.Type(value = Phase.Paused.class, name = "paused"),
  @JsonSubTypes.Type(value = Phase.Resuming.class, name = "resuming"),
  @JsonSubTypes.Type(value = Phase.Standby.class, name = "standby")
})
public sealed interface Phase {
  /** The ledger is formed, and no primary has been granted yet. */
  record Vacant() implements Phase {}

  /** All data directories were empty, so {@code node} creates the database cluster. */
  record Bootstrapping(NodeId node) implements Phase {}

  /**
   * The holder may take the lease and promote onto {@code timeline}.
   *
   * @param inPlace whether the primary only restarts PostgreSQL on the same node, and keeps its
   *     token and its lease (R5). Otherwise this is a new grant.
   * @param fenced the previous token, if its holder is confirmed to be off. The voters may then
   *     grant the lease to the new token without waiting for the previous lease to expire (V1).
   * @param lossAccepted present if an operator has accepted that the holder lacks acknowledged WAL
   *     (A1). Release 0.5.0 drops the field, after which the operator must accept the loss again.
   */
  record Granted(
      Token token,
      Session holder,
      TimelineId timeline,
      boolean inPlace,
      Optional<Token> fenced,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> lossAccepted)
      implements Phase {
    /** Creates a grant that must lose nothing, and whose predecessor is not known to be off. */
    public Granted(Token token, Session holder, TimelineId timeline, boolean inPlace) {
      this(token, holder, timeline, inPlace, Optional.empty(), Optional.empty());
    }
  }

  /**
   * The holder has been promoted. It admits clients once enough synchronous standbys have its new
   * timeline's WAL (R6).
   */
  record Primary(Token token, Session holder, TimelineId timeline) implements Phase {}

  /**
   * The holder may stop PostgreSQL so that {@code target} takes over (R3).
   *
   * @param immediateOnBound whether it stops in immediate mode if the shutdown takes too long.
   *     Otherwise the switchover is aborted.
   */
  record SwitchingOver(
      Token token, Session holder, TimelineId timeline, NodeId target, boolean immediateOnBound)
      implements Phase {}

  /**
   * The holder's right to write has ended. The voters stop renewing its lease (V6), and the holder
   * makes PostgreSQL unwritable and releases the lease (V4).
   *
   * @param preferred the node that gets the primary role if it is a safe candidate, such as the
   *     target of a switchover or of a failover command
   * @param fenced whether STONITH or an operator has confirmed that the old holder is off
   * @param acceptDataLoss whether an operator has accepted the loss of acknowledged writes (S3)
   */
  record Revoked(
      Token token,
      Session holder,
      RevokeReason reason,
      Optional<NodeId> preferred,
      boolean fenced,
      boolean acceptDataLoss)
      implements Phase {
    public boolean prefers(NodeId node) {
      return preferred.equals(Optional.of(node));
    }
  }

  /** Automatic failover is paused: Regent changes no roles, and the guards are disarmed (H6). */
  record Paused(Optional<NodeId> primary) implements Phase {}

  /**
   * A pause is ending. The holder takes the lease and arms its guard, whether or not PostgreSQL is
   * running, and reports to the leader that it has done so (H6).
   */
  record Resuming(Token token, Session holder) implements Phase {}

  /**
   * The other site has the primary, or this one is about to take over from it (X1).
   *
   * @param token the last token of this site, which {@code holder} must release (V4)
   */
  record Standby(Optional<Token> token, Optional<NodeId> holder) implements Phase {}

  /** Returns the token under which a node may hold the lease now (V2). */
  default Optional<Token> leasable() {
    return switch (this) {
      case Vacant() -> Optional.empty();
      case Bootstrapping(var node) -> Optional.empty();
      case Granted granted -> Optional.of(granted.token());
      case Primary primary -> Optional.of(primary.token());
      case SwitchingOver switching -> Optional.of(switching.token());
      case Revoked revoked -> Optional.empty();
      case Paused _, Standby _ -> Optional.empty();
      case Resuming resuming -> Optional.of(resuming.token());
    };
  }

  /**
   * Returns the session that holds, or last held, the token of this phase. The result is empty in
   * {@link Paused} and {@link Standby}, which record no session, and before the first grant.
   */
  default Optional<Session> lastHolder() {
    return switch (this) {
      case Vacant() -> Optional.empty();
      case Bootstrapping(var node) -> Optional.empty();
      case Granted granted -> Optional.of(granted.holder());
      case Primary primary -> Optional.of(primary.holder());
      case SwitchingOver switching -> Optional.of(switching.holder());
      case Revoked revoked -> Optional.of(revoked.holder());
      case Paused _, Standby _ -> Optional.empty();
      case Resuming resuming -> Optional.of(resuming.holder());
    };
  }
}
