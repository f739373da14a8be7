package dev.regent.controller.http;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.StateBuilder;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.RenewalTracker;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Format;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Member;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.state.StateChange;
import dev.regent.protocol.state.VoterSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sample states of a cluster with data nodes a and b and witness w. The primary of "orders" is a.
 */
final class Samples {
  static final NodeId A = new NodeId("a");
  static final NodeId B = new NodeId("b");
  static final NodeId W = new NodeId("w");
  static final DatabaseName ORDERS = new DatabaseName("orders");
  static final SystemId SYSTEM = new SystemId("7300000000000000001");
  static final MonotonicTime NOW = new MonotonicTime(Duration.ofHours(1).toNanos());
  static final Instant AT = Instant.parse("2026-01-02T03:04:05.678Z");

  static final Revision REVISION = revision(3, 17);
  static final Token TOKEN = new Token(revision(2, 9));
  static final Session SESSION_A = new Session(A, 4, 44);
  static final Session SESSION_B = new Session(B, 5, 55);
  static final TimelineId TIMELINE = new TimelineId(2);
  static final long MAX_LAG = 1 << 20;
  static final Lsn POSITION = Lsn.parse("0/5000000");

  static final Phase PRIMARY_ON_A = new Phase.Primary(TOKEN, SESSION_A, TIMELINE);
  static final List<Voter> VOTERS = List.of(voter(A), voter(B), voter(W));

  /** The last argument stands for the machine's resolver, which knows one further name. */
  static final ServedNames NAMES =
      new ServedNames(
          Map.of(
              A, new Endpoint("10.0.0.1", 7480),
              B, new Endpoint("db2.example.org", 7480),
              W, new Endpoint("10.0.0.3", 7480)),
          Set.of("10.0.0.1", "db2.example.org", "10.0.0.3"),
          Set.of("regent.example.net"),
          "orders.example.com"::equals);

  private Samples() {}

  static Revision revision(long term, long index) {
    return new Revision(new Term(term), index);
  }

  static Voter voter(NodeId node) {
    return new Voter(node, new Incarnation(node.name().charAt(0)), "machine of " + node);
  }

  static MonotonicTime ago(long millis) {
    return NOW.minus(Duration.ofMillis(millis));
  }

  static DatabaseState state(Phase phase) {
    return StateBuilder.formed(
            new FormationId("f00d"),
            new VoterSet(revision(0, 1), VOTERS),
            ProtectionMode.AVAILABILITY)
        .systemId(Optional.of(SYSTEM))
        .phase(phase)
        .sync(new SyncSet(List.of(B), 1))
        .lastPromoted(Optional.of(new Promotion(A, TOKEN, TIMELINE, Lsn.parse("0/3000000"))))
        .highestTimeline(TIMELINE)
        .build();
  }

  static Entry entry(Revision revision, LedgerEvent event, DatabaseState state) {
    return new Entry(revision, Revision.NONE, event, state, AT, Optional.empty(), Optional.empty());
  }

  static VoterSetup setup(NodeId self) {
    return new VoterSetup(
        self,
        new DatabaseSettings(
            ORDERS,
            List.of(A, B, W),
            ProtectionMode.AVAILABILITY,
            1,
            MAX_LAG,
            List.of(
                new DataNodeSettings(A, new Endpoint("10.0.0.1", 5432), 100),
                new DataNodeSettings(B, new Endpoint("10.0.0.2", 5432), 100)),
            Optional.empty(),
            Profile.DEFAULT.roles(),
            Optional.empty(),
            Optional.empty(),
            false),
        Profile.DEFAULT.lease(),
        Profile.DEFAULT.election(),
        List.of(W, A, B),
        "hash",
        "machine of " + self,
        List.of(),
        Optional.empty());
  }

  /** Returns node a of a database that was formed with this mode and TTL. */
  static VoterState formedWith(ProtectionMode mode, Duration ttl) {
    return formedWith(mode, ttl, healthyBoard());
  }

  static VoterState formedWith(ProtectionMode mode, Duration ttl, Observations observations) {
    return formedWith(VOTERS, mode, ttl, observations);
  }

  static VoterState formedWith(
      List<Voter> voters, ProtectionMode mode, Duration ttl, Observations observations) {
    DatabaseState now = state(PRIMARY_ON_A);
    DatabaseState then =
        StateBuilder.from(now)
            .voters(new VoterSet(revision(0, 1), voters))
            .mode(mode)
            .ttl(Optional.of(ttl))
            .build();
    return voter(A, following(Optional.of(W), 100), then, observations);
  }

  /** Returns a voter of a database with this synchronous set. */
  static VoterState waitingFor(SyncSet sync, NodeId self, Phase phase, Observations observations) {
    DatabaseState now = state(phase);
    DatabaseState then = StateBuilder.from(now).sync(sync).build();
    return voter(self, following(Optional.of(W), 100), then, observations);
  }

  /** Returns node a as the primary of a healthy cluster. */
  static VoterState primary() {
    return voter(A, following(Optional.of(W), 100), PRIMARY_ON_A, healthyBoard());
  }

  /** A voter of a formed database. */
  static VoterState voter(
      NodeId self, Leadership leadership, Phase phase, Observations observations) {
    return voter(self, leadership, state(phase), observations);
  }

  /** Returns node a of a cluster in which b has these tags. */
  static VoterState tagged(NodeTags tags) {
    List<Member> members =
        List.of(A, B, W).stream()
            .map(node ->
                new Member(
                    node,
                    new Endpoint("10.0.0.1", 7400),
                    new Endpoint("10.0.0.1", 7480),
                    node.equals(W)
                        ? Optional.empty()
                        : Optional.of(new Member.Copy(new Endpoint("10.0.0.2", 5432), 100)),
                    true,
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty()))
            .toList();
    DatabaseState named =
        StateChange.apply(state(PRIMARY_ON_A), REVISION, new LedgerEvent.MembersRecorded(members));
    DatabaseState state =
        StateChange.apply(named, REVISION, new LedgerEvent.NodeTagged(B, 100, tags, "ann"));
    return voter(B, following(Optional.of(W), 100), state, healthyBoard());
  }

  /** Returns node a after an operator has set this PostgreSQL parameter. */
  static VoterState setting(String name, String value) {
    return after(
        new LedgerEvent.ParametersChanged(new TreeMap<>(Map.of(name, value)), List.of(), "ann"));
  }

  /** Returns node a after these events. The last one is the entry {@link #REVISION}. */
  static VoterState after(LedgerEvent... events) {
    DatabaseState state = state(PRIMARY_ON_A);
    for (LedgerEvent event : events) {
      state = StateChange.apply(state, REVISION, event);
    }
    Entry last = entry(REVISION, events[events.length - 1], state);
    return voter(A, following(Optional.of(W), 100), last, healthyBoard());
  }

  /** Returns node a after it has accepted this revision. */
  static VoterState at(Revision revision) {
    return voter(
        A,
        following(Optional.of(W), 100),
        entry(revision, new LedgerEvent.LeaderElected(W), state(PRIMARY_ON_A)),
        healthyBoard());
  }

  private static VoterState voter(
      NodeId self, Leadership leadership, DatabaseState state, Observations observations) {
    Entry accepted = entry(REVISION, new LedgerEvent.LeaderElected(W), state);
    return voter(self, leadership, accepted, observations);
  }

  private static VoterState voter(
      NodeId self, Leadership leadership, Entry accepted, Observations observations) {
    Replica replica =
        new Replica(
            self,
            Optional.of(voter(self).incarnation()),
            new Term(3),
            Optional.of(W),
            Optional.of(accepted),
            Optional.empty(),
            true);
    return voter(self, leadership, replica, observations);
  }

  /** Returns a voter with an empty journal that has heard from no other node. */
  static VoterState unformed(NodeId self) {
    return voter(self, following(Optional.empty(), 0), Replica.blank(self), Observations.EMPTY);
  }

  private static VoterState voter(
      NodeId self, Leadership leadership, Replica replica, Observations observations) {
    return new VoterState(
        setup(self),
        replica,
        new Term(3),
        leadership,
        new LeaseSlot.Held(TOKEN, SESSION_A, NOW.plus(Duration.ofMillis(3500))),
        new RenewalTracker(Optional.of(TOKEN), ago(500), ago(60_000), false),
        observations,
        List.of(),
        Optional.empty(),
        LeaderMemory.since(ago(60_000)),
        Optional.empty());
  }

  static Leadership following(Optional<NodeId> leader, long silentMillis) {
    return new Leadership.Following(
        leader, new Term(3), ago(silentMillis), NOW, MonotonicTime.ZERO);
  }

  /** Returns the leadership of term 3. The given voters answered 100 ms ago. */
  static Leadership leading(Phase phase, NodeId... answering) {
    return new Leadership.Leading(
        new Term(3),
        entry(REVISION, new LedgerEvent.LeaderElected(W), state(phase)),
        true,
        Optional.empty(),
        NOW,
        List.of(answering).stream()
            .map(node ->
                new Leadership.Contact(voter(node), ago(100), REVISION, List.of(), Format.NEWEST))
            .toList());
  }

  /** Returns the reports of a healthy cluster, in which b streams from the primary a. */
  static Observations healthyBoard() {
    return Observations.EMPTY
        .with(Reports.primary().build(), ago(100))
        .with(Reports.standby().build(), ago(100));
  }
}
