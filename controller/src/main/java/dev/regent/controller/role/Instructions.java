package dev.regent.controller.role;

import dev.regent.controller.role.choice.Cascade;
import dev.regent.controller.role.choice.Succession;
import dev.regent.controller.role.command.SiteRules;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import java.util.List;
import java.util.Optional;

/**
 * Derives a node's whole desired state from the committed entry alone, so that equal revisions give
 * equal instructions (L5).
 */
public final class Instructions {
  private Instructions() {}

  /** Returns the desired state of the session's node after a committed entry. */
  public static Desired desired(Entry entry, Session session) {
    return desired(entry.state(), session, entry.revision());
  }

  /** Returns the desired state of the session's node. */
  public static Desired desired(DatabaseState state, Session session, Revision revision) {
    NodeId node = session.node();
    if (isRetired(state, node)) {
      return new Desired.Retire();
    }
    if (isResting(state, node)) {
      return new Desired.Rest();
    }
    return switch (state.phase()) {
      case Phase.Vacant vacant -> new Desired.Observe();
      case Phase.Bootstrapping bootstrapping ->
          bootstrapping.node().equals(node) ? new Desired.Bootstrap() : new Desired.Observe();
      case Phase.Granted granted ->
          granted.holder().equals(session) ? lead(state, granted) : new Desired.Stand();
      case Phase.Primary primary ->
          primary.holder().equals(session)
              ? serve(state, primary)
              : follow(state, primary.holder(), node);
      case Phase.SwitchingOver switching ->
          switching.holder().equals(session)
              ? new Desired.HandOff(
                  switching.token(), switching.target(), switching.immediateOnBound())
              : follow(state, switching.holder(), node);
      case Phase.Revoked revoked ->
          revoked.holder().node().equals(node)
              ? new Desired.Yield(revoked.token())
              : new Desired.Stand(Optional.of(true).filter(_ -> isSuccessor(state, revoked, node)));
      case Phase.Standby standby -> SiteRules.desired(state, standby, node);
      case Phase.Paused paused -> new Desired.Pause(revision);
      case Phase.Resuming resuming ->
          resuming.holder().equals(session)
              ? new Desired.Resume(resuming.token())
              : new Desired.Pause(revision);
    };
  }

  /**
   * Returns whether the node is almost certain to be granted the primary role within moments. That
   * holds for the target of a switchover, and for the only synchronous standby of a primary whose
   * PostgreSQL is down. In both cases the old primary's daemon is still running. It therefore
   * releases the lease at once, and its node can take over again if this node cannot.
   */
  private static boolean isSuccessor(DatabaseState state, Phase.Revoked revoked, NodeId node) {
    return revoked.reason() == RevokeReason.SWITCHOVER
        ? revoked.prefers(node)
        : revoked.reason() == RevokeReason.POSTGRES_DOWN
            && !state.sync().isAlone()
            && state.sync().members().equals(List.of(node));
  }

  /** Returns whether the node is not a member, or is leaving and no longer relied on (M10). */
  private static boolean isRetired(DatabaseState state, NodeId node) {
    boolean isGone = state.members().isPresent() && state.member(node).isEmpty();
    boolean isFree = state.phase() instanceof Phase.Primary && !state.countsOn(node);
    return isGone || (state.isLeaving(node) && isFree);
  }

  /**
   * Returns whether the node is in maintenance and can be left alone. While the synchronous set
   * still names it, a failover may need its report (S2).
   */
  private static boolean isResting(DatabaseState state, NodeId node) {
    boolean isHolder =
        state.phase().lastHolder().filter(holder -> holder.node().equals(node)).isPresent();
    return state.tags(node).maintenance()
        && !isHolder
        && !state.countsOn(node)
        && (state.phase().leasable().isPresent() || state.phase() instanceof Phase.Standby);
  }

  /**
   * Returns the one-time task that the node should run now. A standby's server is stopped only when
   * no commit waits for it. The exception is a restart in protection mode when too few other
   * standbys remain, in which case commits wait during the restart.
   */
  public static Optional<NodeTask> task(DatabaseState state, NodeId node) {
    return RestoreDecision.task(state, node).or(() -> operatorsTask(state, node));
  }

  private static Optional<NodeTask> operatorsTask(DatabaseState state, NodeId node) {
    long others =
        state.sync().members().stream()
            .filter(other -> !other.equals(node) && state.mayConfirm(other))
            .count();
    boolean isNeeded = others < state.sync().confirmations();
    return state
        .member(node)
        .flatMap(Member::task)
        .filter(_ -> state.phase() instanceof Phase.Primary)
        .filter(task ->
            switch (task.kind()) {
              case RELOAD -> true;
              case RESTART ->
                  !state.countsOn(node) || (isNeeded && state.mode() == ProtectionMode.PROTECTION);
              case COPY, COPY_IN_PLACE -> !state.countsOn(node);
              case ARCHIVE_LAST_WAL, USE_RESTORE, UNDO_RESTORE -> false;
            });
  }

  /**
   * Returns the rule from which {@code synchronous_standby_names} is set during a promotion. In the
   * synchronous modes it blocks all commits, because until the promotion is committed in the
   * ledger, a failover would not know which standbys have the new primary's writes (S4).
   */
  private static SyncRule initial(DatabaseState state) {
    return state.mode() == ProtectionMode.PERFORMANCE ? SyncRule.NONE : SyncRule.BLOCK;
  }

  /**
   * Tells the holder to promote, and what the new timeline means for the WAL of other nodes (A2). A
   * first grant continues no history of this ledger, so it is treated like an accepted loss.
   */
  private static Desired lead(DatabaseState state, Phase.Granted granted) {
    boolean mayLose = granted.lossAccepted().isPresent() || state.lastPromoted().isEmpty();
    Optional<TimelineId> ownTimeline =
        state
            .lastPromoted()
            .filter(last -> !mayLose && last.node().equals(granted.holder().node()))
            .map(Promotion::timeline);
    return new Desired.Lead(
        granted.token(),
        granted.timeline(),
        initial(state),
        ownTimeline,
        Optional.of(true).filter(_ -> mayLose));
  }

  private static Desired serve(DatabaseState state, Phase.Primary primary) {
    Promotion promotion = state.lastPromoted().orElseThrow();
    return new Desired.Serve(
        primary.token(),
        primary.timeline(),
        state.syncRule(),
        state.sync(),
        promotion.endOfRecovery());
  }

  /**
   * Tells a node to follow the holder. In two cases the node is told to stay in recovery without
   * following any primary: if it is the holder's own node in another session (H3), and if it has
   * yet to put its own data directory back after an abandoned restore (B4).
   */
  private static Desired follow(DatabaseState state, Session holder, NodeId node) {
    if (holder.node().equals(node) || Succession.isUndoingRestore(state, node)) {
      return new Desired.Stand();
    }
    return new Desired.Follow(
        state.lastPromoted().orElseThrow(),
        state.systemId().orElseThrow(),
        remedy(state, node),
        true,
        Cascade.through(state, holder.node(), node),
        nearby(state, holder.node(), node));
  }

  /**
   * Returns the standbys in the node's zone from which it may take a base backup. Returns nothing
   * if the primary is in that zone.
   */
  private static Optional<List<NodeId>> nearby(DatabaseState state, NodeId primary, NodeId node) {
    if (state.zone(node).isEmpty() || state.isSameZone(node, primary)) {
      return Optional.empty();
    }
    List<NodeId> standbys =
        state.members().orElseThrow().stream()
            .filter(
                member -> member.copy().isPresent() && !member.leaving() && member.task().isEmpty())
            .map(Member::node)
            .filter(other -> !other.equals(node) && state.isSameZone(node, other))
            .filter(other -> !state.isDrained(other) && !state.tags(other).maintenance())
            .toList();
    return Optional.of(standbys).filter(all -> !all.isEmpty());
  }

  /**
   * Returns how a diverged standby may be repaired. A member of S keeps its data directory, and
   * must leave S before it is rewound (S2).
   *
   * <p>In {@code protection} mode, a member stays in S even if it cannot stream, as long as S would
   * have fewer than k members without it. It would then never be repaired, and never confirm
   * commits again, so in this mode a diverged member may be reinitialized.
   *
   * <p>For example, a is the primary, S = {b} and k = 1. In a failover, b is promoted but loses its
   * lease before {@code Promoted} is committed. The role goes back to a, which admits no clients
   * until b has confirmed its WAL (R6). But b cannot stream from a, because it is on a timeline of
   * its own.
   */
  private static Remedy remedy(DatabaseState state, NodeId node) {
    if (!state.sync().contains(node)) {
      return Remedy.REWIND;
    }
    return state.mode() == ProtectionMode.PROTECTION ? Remedy.COPY : Remedy.NONE;
  }
}
