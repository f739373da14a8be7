package dev.regent.simulation.script;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether a cluster has converged, as it must after the last fault has healed (I8): the
 * cluster has a leader, one primary commits and has the VIP, and every standby follows it.
 */
public final class Convergence {
  private Convergence() {}

  /** Returns the first condition that is not met, or empty if the world has converged. */
  public static Optional<String> missing(World world) {
    Optional<DatabaseState> state = world.database();
    if (state.isEmpty() || !(state.get().phase() instanceof Phase.Primary primary)) {
      return Optional.of("no primary: " + state.map(DatabaseState::phase));
    }
    if (world.leader().isEmpty()) {
      return Optional.of("no leader");
    }
    if (state.get().members().isEmpty() && !world.settings().zones().isEmpty()) {
      return Optional.of("the zones of the configuration files are not in the ledger");
    }
    NodeId holder = primary.holder().node();
    return serving(world, holder)
        .or(() -> redundant(world, holder, state.get()))
        .or(() -> voting(world, state.get()))
        .or(() ->
            state
                .get()
                .restore()
                .filter(one -> one.mayBeInPlace() || one.stage() instanceof Restore.Accepted)
                .map(one -> "an accepted restore has not ended: " + one));
  }

  private static Optional<String> serving(World world, NodeId holder) {
    if (!world.server(holder).isOpenPrimary()) {
      return Optional.of(holder + " does not serve");
    }
    if (world.now() - world.lastAcknowledged() > Nanos.SECOND) {
      return Optional.of("no write was acknowledged lately");
    }
    return world.node(holder).hasVip()
        ? Optional.empty()
        : Optional.of("the VIP is not on " + holder);
  }

  private static Optional<String> redundant(World world, NodeId holder, DatabaseState state) {
    List<NodeId> standbys =
        dataNodes(world, state).stream().filter(id -> !id.equals(holder)).toList();
    for (NodeId standby : standbys) {
      if (!world.server(standby).facts().isFollowing(world.server(holder))) {
        return Optional.of(standby + " does not follow " + holder);
      }
    }
    Optional<NodeId> stranger =
        world.servers().stream()
            .filter(server -> !dataNodes(world, state).contains(server.node()))
            .filter(server -> server.facts().isFollowing(world.server(holder)))
            .map(Postgres::node)
            .findFirst();
    if (stranger.isPresent()) {
      return Optional.of(stranger.get() + " follows and is no member");
    }
    if (state.wantedMode() != state.mode()) {
      return Optional.of(state.mode() + " is in force, not " + state.wantedMode());
    }
    boolean synchronous = state.mode().isSynchronous();
    int wanted =
        Math.min(state.wantedConfirmations(world.settings().confirmations()), standbys.size());
    int needed = Math.max(wanted, forTwoZones(state, holder, standbys));
    boolean counted =
        state.sync().members().equals(standbys) && state.sync().confirmations() == needed;
    return counted || !synchronous
        ? Optional.empty()
        : Optional.of("synchronous set is " + state.sync() + ", plan " + state.plan());
  }

  /**
   * Returns the number of synchronous standbys that keeps every commit in two zones (Z2): one more
   * than the number of standbys that may be in the primary's zone. A node without a zone may be in
   * any zone. Returns 0 if no standby is known to be in another zone.
   */
  private static int forTwoZones(DatabaseState state, NodeId holder, List<NodeId> standbys) {
    int most = state.zones().isEmpty() ? standbys.size() : 0;
    for (Zone zone : state.zones()) {
      Predicate<NodeId> mayBeThere = node -> state.zone(node).orElse(zone).equals(zone);
      if (mayBeThere.test(holder)) {
        most = Math.max(most, (int) standbys.stream().filter(mayBeThere).count());
      }
    }
    return most < standbys.size() ? most + 1 : 0;
  }

  /** Returns the data nodes that the ledger lists, or else those of the initial configuration. */
  static List<NodeId> dataNodes(World world, DatabaseState state) {
    return state
        .members()
        .map(members ->
            members.stream()
                .filter(member -> member.copy().isPresent())
                .map(Member::node)
                .sorted()
                .toList())
        .orElseGet(() -> world.settings().dataNodes());
  }

  /** Checks that exactly the intended members vote, and that no member is joining or leaving. */
  private static Optional<String> voting(World world, DatabaseState state) {
    Optional<String> ordered =
        state.members().stream()
            .flatMap(List::stream)
            .filter(member ->
                member.leaving() || member.votes() != state.voters().of(member.node()).isPresent())
            .map(member -> "not as ordered yet: " + member)
            .findFirst();
    return ordered
        .or(() -> state.voters().isOpen() ? Optional.of("a voter joins") : Optional.empty())
        .or(() ->
            state.voters().nodes().stream()
                .filter(node -> !world.node(node).disk().recovered().isVoter())
                .map(node -> node + " does not vote")
                .findFirst());
  }
}
