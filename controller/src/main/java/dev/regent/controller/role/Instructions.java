package dev.regent.controller.role;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import java.util.Optional;

/**
 * What the committed state asks of a node: the whole of it, from the state alone, so that equal
 * revisions ask the same (L5).
 */
public final class Instructions {
  private Instructions() {}

  /** The desired state of the session's node. */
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
          granted.holder().equals(session)
              ? new Desired.Lead(granted.token(), granted.timeline(), initial(state))
              : new Desired.Stand();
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
              : new Desired.Stand();
      case Phase.Standby standby -> SiteRules.desired(state, standby, node);
      case Phase.Paused paused -> new Desired.Pause(revision);
      case Phase.Resuming resuming ->
          resuming.holder().equals(session)
              ? new Desired.Resume(resuming.token())
              : new Desired.Pause(revision);
    };
  }

  /** M10: no member, or one that leaves and that nobody counts on any more. */
  private static boolean isRetired(DatabaseState state, NodeId node) {
    boolean isGone = state.members().isPresent() && state.member(node).isEmpty();
    boolean isFree = state.phase() instanceof Phase.Primary && !state.countsOn(node);
    return isGone || (state.isLeaving(node) && isFree);
  }

  /** In maintenance, once no promise names it: until then a failover may need its word (S2). */
  private static boolean isResting(DatabaseState state, NodeId node) {
    boolean isHolder =
        state.phase().lastHolder().filter(holder -> holder.node().equals(node)).isPresent();
    return state.tags(node).maintenance()
        && !isHolder
        && !state.countsOn(node)
        && (state.phase().leasable().isPresent() || state.phase() instanceof Phase.Standby);
  }

  /**
   * What the node is to do once now. A standby's PostgreSQL stops only when no commit waits for it;
   * where protection needs it, since the others are too few or are to stop too, commits wait.
   */
  public static Optional<NodeTask> task(DatabaseState state, NodeId node) {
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
              case COPY -> !state.countsOn(node);
            });
  }

  /** S4: while promoting, nothing may be acknowledged that S does not know of. */
  private static SyncRule initial(DatabaseState state) {
    return state.mode() == ProtectionMode.PERFORMANCE ? SyncRule.NONE : SyncRule.BLOCK;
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

  /** The holder's node under another session is nobody's standby yet: it stands (H3). */
  private static Desired follow(DatabaseState state, Session holder, NodeId node) {
    if (holder.node().equals(node)) {
      return new Desired.Stand();
    }
    return new Desired.Follow(
        state.lastPromoted().orElseThrow(),
        state.systemId().orElseThrow(),
        remedy(state, node),
        true,
        Cascade.through(state, holder.node(), node));
  }

  /**
   * S2: a member of S keeps its directory, and leaves S before it is rewound. In {@code protection}
   * a lost member stays, and one that diverged would never confirm again: 1 S = {b}, k = 1; b is
   * promoted, and loses its lease before {@code Promoted} is committed; 2 a is granted as the last
   * promoted and waits for b (R6), which is ahead on a timeline of its own.
   */
  private static Remedy remedy(DatabaseState state, NodeId node) {
    if (!state.sync().contains(node)) {
      return Remedy.REWIND;
    }
    return state.mode() == ProtectionMode.PROTECTION ? Remedy.COPY : Remedy.NONE;
  }
}
