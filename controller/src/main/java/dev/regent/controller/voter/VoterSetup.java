package dev.regent.controller.voter;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DataNodes;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.ProfileOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of a voter.
 *
 * @param order all voters in the order in which they stand for election: witnesses first, then by
 *     name
 * @param settingsHash the hash of the settings that must be equal on all nodes (L6)
 * @param machine identifies this machine (L6)
 * @param members all nodes of the database, from this node's configuration file or from the ledger
 * @param overridden the timings of this node's configuration file. They are kept here only while
 *     the ledger overrides them with a profile, which is a named set of timings that an operator
 *     has chosen.
 */
public record VoterSetup(
    NodeId self,
    DatabaseSettings database,
    LeaseTimings lease,
    ElectionTimings election,
    List<NodeId> order,
    String settingsHash,
    String machine,
    List<Member> members,
    Optional<Profile> overridden) {

  /**
   * Returns this setup with the ledger's members (M8) and timing profile (V8). Each of the two
   * overrides the configuration file once the ledger has it.
   */
  VoterSetup by(DatabaseState state) {
    return state
        .members()
        .map(named -> by(state, located(state, named)))
        .orElse(this)
        .timedBy(state.profile().map(ProfileOrder::name));
  }

  /**
   * Returns this setup with the timings of the profile, or with those of the configuration file if
   * there is no profile. A profile can disappear again if the entry that first set one is never
   * committed.
   */
  private VoterSetup timedBy(Optional<ProfileName> profile) {
    if (profile.isEmpty() && overridden.isEmpty()) {
      return this;
    }
    Profile file = overridden.orElseGet(() -> new Profile(lease, election, database.timings()));
    Profile next = profile.map(file::overriddenBy).orElse(file);
    return new VoterSetup(
        self,
        database.with(next.roles()),
        next.lease(),
        next.election(),
        order,
        settingsHash,
        machine,
        members,
        profile.map(_ -> file));
  }

  /**
   * Returns the duration of a lease under {@code state}. With a timing profile, that is the
   * profile's TTL, which may be shorter than the maximum TTL that the ledger records. Without one,
   * it is the ledger's TTL, or this node's if the ledger has none.
   */
  public Duration ttl(Optional<DatabaseState> state) {
    return state
        .filter(known -> known.profile().isEmpty())
        .flatMap(DatabaseState::ttl)
        .orElse(lease.ttl());
  }

  /**
   * Returns whether this node listens at another address than the ledger has for it (M19). Its
   * configuration file is then newer than the ledger, as after a move to another network.
   */
  public boolean hasMoved(DatabaseState state) {
    return state
        .member(self)
        .flatMap(recorded -> member().filter(own -> !own.cluster().equals(recorded.cluster())))
        .isPresent();
  }

  /**
   * Returns the ledger's members. If this node has moved, they keep the addresses from its
   * configuration file until the ledger has recorded those.
   */
  private List<Member> located(DatabaseState state, List<Member> named) {
    return hasMoved(state) ? named.stream().map(this::atKnownAddress).toList() : named;
  }

  private Member atKnownAddress(Member member) {
    return members.stream()
        .filter(known -> known.node().equals(member.node()))
        .findFirst()
        .map(member::at)
        .orElse(member);
  }

  private VoterSetup by(DatabaseState state, List<Member> named) {
    List<NodeId> voting = state.voters().nodes();
    if (named.equals(members) && voting.equals(database.voters())) {
      return this;
    }
    DatabaseSettings now = database.with(voting, DataNodes.of(named));
    return new VoterSetup(
        self, now, lease, election, now.votersInOrder(), settingsHash, machine, named, overridden);
  }

  /** Returns this voter's place in the election order. 0 is first, and a non-voter is last. */
  public int rank() {
    int place = order.indexOf(self);
    return place < 0 ? order.size() : place;
  }

  public List<NodeId> others() {
    List<NodeId> others = new ArrayList<>(order);
    others.remove(self);
    return List.copyOf(others);
  }

  /** Returns all other nodes that receive the ledger, whether or not they vote. */
  public List<NodeId> audience() {
    List<NodeId> audience = new ArrayList<>(others());
    Stream.concat(
            members.stream().map(Member::node),
            database.dataNodes().stream().map(DataNodeSettings::node))
        .filter(node -> !node.equals(self) && !audience.contains(node))
        .forEach(audience::add);
    return List.copyOf(audience);
  }

  /** Returns all nodes that receive the ledger, including this one. */
  public List<NodeId> everybody() {
    return Stream.concat(Stream.of(self), audience().stream()).toList();
  }

  /**
   * Returns this node's own description, which the leader needs in order to add the node to the
   * cluster (M8).
   */
  Optional<Member> member() {
    return members.stream().filter(member -> member.node().equals(self)).findFirst();
  }

  /** Returns whether the node runs no PostgreSQL server for this database. */
  public boolean isWitness(NodeId node) {
    return database.dataNodes().stream().noneMatch(data -> data.node().equals(node));
  }
}
