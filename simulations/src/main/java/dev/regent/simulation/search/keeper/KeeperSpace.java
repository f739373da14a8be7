package dev.regent.simulation.search.keeper;

import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterRules;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Round;
import dev.regent.protocol.Token;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.permit.Extension;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.text.MessageText;
import dev.regent.simulation.search.lease.VoterSlots;
import dev.regent.simulation.search.model.KeeperBounds;
import dev.regent.simulation.search.model.Participants;
import dev.regent.simulation.search.state.Interner;
import dev.regent.simulation.search.state.Space;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The state space of the voter b and its keeper: every order of lease requests, the keeper's
 * extensions of a lease grant, ledger entries, restarts and clock ticks. It checks that no lease
 * grant for one token overlaps one for another (V1), that the voter never reports its lease slot as
 * free while a grant is still valid (G2), and that the keeper extends no grant after the token or
 * the voters have changed (G1).
 */
public final class KeeperSpace implements Space {
  private static final MonotonicTime START = MonotonicTime.ZERO.plus(Duration.ofDays(1));
  private static final Endpoint KEEPER = new Endpoint("b", 7400);

  private final KeeperBounds bounds;
  private final List<Entry> entries;
  private final Interner<Situation> situations = new Interner<>();

  /** The latest lease grant that b has acknowledged, through either its voter or its keeper. */
  private record Promise(Token token, MonotonicTime until) {}

  private record Situation(
      VoterState voter,
      Optional<Extension> permit,
      Optional<Promise> promise,
      int ticks,
      int faults) {}

  public KeeperSpace(KeeperBounds bounds) {
    this.bounds = bounds;
    this.entries = bounds.plot().entries();
  }

  @Override
  public int[] start() {
    Replica replica = Participants.replica(Participants.B, entries.getFirst());
    VoterState voter = born(replica, START.minus(Duration.ofMinutes(1)));
    return row(new Situation(voter, Optional.empty(), Optional.empty(), 0, 0));
  }

  @Override
  public void expand(int[] state, Sink sink) {
    Situation from = situations.value(state[0]);
    if (from.ticks() < bounds.ticks()) {
      sink.reached(
          row(
              new Situation(
                  from.voter(), from.permit(), from.promise(), from.ticks() + 1, from.faults())),
          () -> "half a TTL passes");
    }
    if (from.faults() < bounds.faults()) {
      sink.reached(row(restarted(from, from.permit())), () -> "the daemon restarts");
      sink.reached(row(restarted(from, Optional.empty())), () -> "the machine reboots");
    }
    attempt(sink, "the keeper extends", () -> extended(from));
    for (VoterInput input : inputs(from)) {
      attempt(sink, "the voter handles " + name(input), () -> decided(from, input, false));
      attempt(
          sink,
          "the keeper extends while the voter handles " + name(input),
          () -> decided(from, input, true));
    }
  }

  @Override
  public Optional<String> violation(int[] state) {
    return Optional.empty();
  }

  private void attempt(Sink sink, String how, Supplier<Situation> step) {
    try {
      sink.reached(row(step.get()), () -> how);
    } catch (Invariants.InvariantViolation broken) {
      sink.broken(() -> how, String.valueOf(broken.getMessage()));
    }
  }

  private List<VoterInput> inputs(Situation from) {
    List<Message> messages = new ArrayList<>();
    Revision accepted = from.voter().replica().acceptedRevision();
    entries.stream()
        .filter(entry -> entry.revision().isAbove(accepted))
        .forEach(entry -> messages.add(new Message.Accept(entry)));
    for (Entry entry : entries) {
      Phase phase = entry.state().phase();
      Optional<Message.LeaseTerms> terms =
          entry
              .state()
              .profile()
              .map(order ->
                  new Message.LeaseTerms(Profile.of(order.name()).lease().ttl(), order.since()));
      phase
          .leasable()
          .ifPresent(token ->
              messages.add(
                  new Message.LeaseRequest(
                      token, phase.lastHolder().orElseThrow(), new Round(1), terms)));
    }
    Stream<VoterInput> received =
        messages.stream()
            .distinct()
            .map(message ->
                new VoterInput.Received(
                    new Envelope(
                        Participants.database(),
                        Optional.empty(),
                        Participants.W,
                        Participants.B,
                        message)));
    return Stream.concat(Stream.of(new VoterInput.Wake()), received).toList();
  }

  private Situation restarted(Situation from, Optional<Extension> permit) {
    return new Situation(
        born(from.voter().replica(), now(from)),
        permit,
        from.promise(),
        from.ticks(),
        from.faults() + 1);
  }

  private Situation extended(Situation from) {
    Optional<Extension> permit = from.permit().map(last -> new Extension(last.terms(), now(from)));
    DatabaseState state = from.voter().replica().state().orElseThrow();
    permit
        .map(Extension::terms)
        .ifPresent(terms -> {
          boolean isNamed =
              state.phase() instanceof Phase.Paused
                  || state.phase().leasable().equals(Optional.of(terms.token()));
          Invariants.require(isNamed, "G1: a keeper extends a token that has ended");
          Invariants.require(
              terms.votersSince().equals(state.voters().since()),
              "G1: a keeper extends in a former voter set");
        });
    Optional<Promise> promise =
        permit
            .map(one -> promised(from, from.promise(), one.terms().token(), one.until()))
            .or(from::promise);
    return new Situation(from.voter(), permit, promise, from.ticks(), from.faults());
  }

  private Situation decided(Situation from, VoterInput input, boolean races) {
    MonotonicTime now = now(from);
    RacingStore store = new RacingStore(from.permit(), Optional.of(now).filter(_ -> races));
    VoterStep step =
        new KeeperLink.Shared(store, KEEPER, () -> 0)
            .decide(
                from.voter(), now, voter -> VoterRules.decide(voter, input, now, Instant.EPOCH));
    Optional<Promise> promise =
        store
            .raced()
            .map(one -> promised(from, from.promise(), one.terms().token(), one.until()))
            .or(from::promise);
    for (Effect effect : step.effects()) {
      if (effect instanceof Effect.Send(_, Message.LeaseAck ack)) {
        MonotonicTime until = now.plus(ack.ttl().orElse(bounds.timings().ttl()));
        promise = Optional.of(promised(from, promise, ack.token(), until));
      }
    }
    Invariants.require(
        !step.next().slotReport(now).free()
            || promise.filter(one -> now.isBefore(one.until())).isEmpty(),
        "G2: a promised slot is reported as free");
    return new Situation(step.next(), store.content(), promise, from.ticks(), from.faults());
  }

  private Promise promised(
      Situation from, Optional<Promise> before, Token token, MonotonicTime until) {
    Optional<Promise> running = before.filter(one -> now(from).isBefore(one.until()));
    Optional<Token> other = running.map(Promise::token).filter(one -> !one.equals(token));
    boolean isFenced =
        from.voter().replica().state().orElseThrow().phase() instanceof Phase.Granted granted
            && granted.fenced().equals(other);
    Invariants.require(other.isEmpty() || isFenced, "V1: two tokens overlap at one voter");
    return new Promise(
        token,
        running
            .filter(_ -> other.isEmpty())
            .map(one -> MonotonicTime.max(one.until(), until))
            .orElse(until));
  }

  private VoterState born(Replica replica, MonotonicTime now) {
    return VoterRules.initial(Participants.voter(Participants.B, bounds.timings()), replica, now);
  }

  private MonotonicTime now(Situation situation) {
    return START.plus(bounds.timings().ttl().dividedBy(2).multipliedBy(situation.ticks()));
  }

  private int[] row(Situation situation) {
    return new int[] {
      situations.of(
          new Situation(
              new VoterSlots().apply(situation.voter()),
              situation.permit(),
              situation.promise(),
              situation.ticks(),
              situation.faults()))
    };
  }

  private static String name(VoterInput input) {
    return input instanceof VoterInput.Received(var envelope)
        ? switch (envelope.message()) {
          case Message.Accept(var entry) -> MessageText.kind(entry.event());
          case Message.LeaseRequest request -> "a request for " + request.token();
          case Message other -> MessageText.kind(other);
        }
        : "its timer";
  }
}
