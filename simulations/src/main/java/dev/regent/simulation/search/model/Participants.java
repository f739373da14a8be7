package dev.regent.simulation.search.model;

import dev.regent.agent.holder.AgentSetup;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.RoleTimings;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of a search: the data nodes a and b and the witness w, which all vote. A second witness
 * c takes part when the voters change.
 */
public final class Participants {
  public static final NodeId A = new NodeId("a");
  public static final NodeId B = new NodeId("b");
  public static final NodeId W = new NodeId("w");
  public static final NodeId C = new NodeId("c");
  public static final List<NodeId> NODES = List.of(A, B, W);
  public static final List<NodeId> EVERYBODY = List.of(A, B, W, C);
  public static final List<NodeId> DATA_NODES = List.of(A, B);
  static final String SETTINGS = "settings";

  /** Far longer than any search, so a timer of this length expires only if the search says so. */
  public static final Duration LONG = Duration.ofHours(1);

  public static final ElectionTimings ELECTION =
      new ElectionTimings(Duration.ofSeconds(1), LONG, Duration.ofSeconds(1));

  private static final DatabaseSettings DATABASE =
      new DatabaseSettings(
          new DatabaseName("db"),
          NODES,
          ProtectionMode.AVAILABILITY,
          1,
          0,
          DATA_NODES.stream()
              .map(node -> new DataNodeSettings(node, new Endpoint(node.name(), 5432), 100))
              .toList(),
          Optional.empty(),
          new RoleTimings(LONG, LONG, LONG, Duration.ZERO, LONG),
          Optional.empty(),
          Optional.empty(),
          false);

  private Participants() {}

  public static VoterSetup voter(NodeId node, LeaseTimings lease) {
    return new VoterSetup(
        node,
        DATABASE,
        lease,
        ELECTION,
        DATABASE.votersInOrder(),
        SETTINGS,
        machine(node),
        List.of(),
        Optional.empty());
  }

  public static AgentSetup agent(NodeId node, LeaseTimings lease) {
    return new AgentSetup(node, DATABASE, lease, ELECTION, Optional.empty());
  }

  /** Returns the node's voter for the given incarnation of its journal, counted from 0. */
  static Voter life(NodeId node, int life) {
    return new Voter(
        node, new Incarnation(10L * life + EVERYBODY.indexOf(node) + 1), machine(node));
  }

  /** Returns the node's session for the given start of its guard, counted from 1. */
  public static Session session(NodeId node, int life) {
    return new Session(node, life, 0);
  }

  /**
   * Returns a replica that has accepted this entry and promised its term to w. It is a learner
   * unless the entry names it as a voter.
   */
  public static Replica replica(NodeId node, Entry accepted) {
    Term term = accepted.revision().term();
    return new Replica(
        node,
        Optional.of(life(node, 0).incarnation()),
        term,
        Optional.of(W),
        Optional.of(accepted),
        Optional.empty(),
        accepted.state().voters().of(node).isPresent());
  }

  /** Returns the members as the ledger lists them. Node c has no vote yet. */
  static List<Member> members() {
    return EVERYBODY.stream().map(Participants::member).toList();
  }

  private static Member member(NodeId node) {
    Optional<Member.Copy> copy =
        DATABASE.dataNode(node).map(data -> new Member.Copy(data.endpoint(), data.priority()));
    Endpoint place = new Endpoint(node.name(), 7_400);
    return new Member(
        node,
        place,
        place,
        copy,
        !node.equals(C),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public static DatabaseName database() {
    return DATABASE.name();
  }

  private static String machine(NodeId node) {
    return "machine-" + node;
  }
}
