package dev.regent.protocol.state;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestoreTests;
import dev.regent.protocol.upgrade.Upgrade;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Something that is under way in a database cluster. It is derived from the state, not stored. */
public sealed interface Activity {
  /**
   * The primary role is changing: a primary is being chosen, promoted or switched over, or is
   * taking its lease again after a pause.
   */
  record RoleChange(Phase phase) implements Activity {}

  /** This site follows the primary of the other site. */
  record Following() implements Activity {}

  /** Automatic failover is paused. */
  record Paused() implements Activity {}

  /**
   * A node has a pending {@link NodeTask}, such as a restart or a reinitialization of its
   * PostgreSQL.
   */
  record NodeWork(NodeId node, NodeTask task) implements Activity {}

  /** A node is being removed. */
  record Removing(NodeId node) implements Activity {}

  /** A node is getting a vote, or losing it. */
  record VoteChanging(NodeId node, boolean votes) implements Activity {}

  /** A replication mode has been ordered and is not in effect yet. */
  record ModeChanging(ModeOrder order) implements Activity {}

  /** The primary is to take a backup. */
  record BackingUp(Backups.Order order) implements Activity {}

  /** A standby is to test the backups. */
  record TestingRestore(RestoreTests.Order order) implements Activity {}

  /** A node is restoring a backup beside its data directory, or still has the restored copy. */
  record Restoring(Restore restore) implements Activity {}

  /** PostgreSQL is being upgraded to another major version. */
  record Upgrading(Upgrade upgrade) implements Activity {}

  /** Returns all activities. An upgrade or a restore comes before a role change that it causes. */
  static List<Activity> allOf(DatabaseState state) {
    List<Activity> all = new ArrayList<>();
    state.upgrade().filter(Upgrade::isRunning).map(Upgrading::new).ifPresent(all::add);
    state
        .restore()
        .filter(restore -> !(restore.stage() instanceof Restore.Failed))
        .map(Restoring::new)
        .ifPresent(all::add);
    of(state.phase()).ifPresent(all::add);
    for (Member member : state.members().orElse(List.of())) {
      NodeId node = member.node();
      member.task().ifPresent(task -> all.add(new NodeWork(node, task)));
      if (member.leaving()) {
        all.add(new Removing(node));
      } else if (member.votes() != state.voters().of(node).isPresent()) {
        all.add(new VoteChanging(node, member.votes()));
      }
    }
    state
        .order()
        .filter(order -> order.mode() != state.mode())
        .map(ModeChanging::new)
        .ifPresent(all::add);
    state.backups().flatMap(Backups::order).map(BackingUp::new).ifPresent(all::add);
    state
        .backups()
        .flatMap(backups -> backups.tests().order())
        .map(TestingRestore::new)
        .ifPresent(all::add);
    return List.copyOf(all);
  }

  private static Optional<Activity> of(Phase phase) {
    return switch (phase) {
      case Phase.Primary _ -> Optional.empty();
      case Phase.Paused _ -> Optional.of(new Paused());
      case Phase.Standby _ -> Optional.of(new Following());
      case Phase.Vacant _,
          Phase.Bootstrapping _,
          Phase.Granted _,
          Phase.SwitchingOver _,
          Phase.Revoked _,
          Phase.Resuming _ ->
          Optional.of(new RoleChange(phase));
    };
  }
}
