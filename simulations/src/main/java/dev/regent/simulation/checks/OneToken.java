package dev.regent.simulation.checks;

import dev.regent.agent.guard.core.Armed;
import dev.regent.agent.holder.AgentState;
import dev.regent.config.settings.check.Violation;
import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.permit.Extension;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.VoterSet;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.node.AgentHost;
import dev.regent.simulation.world.node.Node;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks the lease grants. One voter's grants for two different tokens never overlap in time, even
 * across restarts and lost journals (V1, V3). A voter grants only the token that its own state
 * names (V2). A guard is never armed beyond the time until which a majority of the voters has
 * granted the lease to its token (V5).
 */
public final class OneToken implements Inspector {
  /**
   * How many of a keeper's lease extensions are remembered. A voter's state shows an extension only
   * after its next journal write, and more extensions can happen during that write.
   */
  private static final int RECENT_EXTENSIONS = 256;

  private final World world;
  private final SortedMap<NodeId, Given> given = new TreeMap<>();
  private final SortedMap<NodeId, MonotonicTime> decisions = new TreeMap<>();
  private final SortedMap<NodeId, LeaseSlot> slots = new TreeMap<>();
  private final SortedMap<NodeId, Phase> phases = new TreeMap<>();
  private final SortedMap<NodeId, Deque<MonotonicTime>> extensions = new TreeMap<>();
  private final List<Seat> seats;

  /** A voter's last lease grant, and the virtual time until which it was promised. */
  private record Given(Token token, long until) {}

  /** A machine, and the token and deadline with which its guard was last armed. */
  private static final class Seat {
    private final Node node;
    private Optional<Armed> armed = Optional.empty();

    private Seat(Node node) {
      this.node = node;
    }
  }

  public OneToken(World world) {
    this.world = world;
    this.seats = world.nodes().stream().map(Seat::new).toList();
  }

  /**
   * Notes the time at which the voter begins a step. A lease grant made in that step runs from this
   * time, even if a journal write delays the answer.
   */
  @Override
  public void deciding(NodeId node) {
    decisions.put(node, world.node(node).clock().now());
  }

  @Override
  public void voter(NodeId node, VoterState state) {
    LeaseSlot slot = state.slot();
    Optional<Phase> now = state.replica().state().map(DatabaseState::phase);
    Optional<Phase> before = Optional.ofNullable(phases.get(node));
    now.ifPresentOrElse(phase -> phases.put(node, phase), () -> phases.remove(node));
    if (!slot.equals(slots.put(node, slot))
        && slot instanceof LeaseSlot.Held held
        && !isExtension(node, held)) {
      if (!isNamed(before, held) && !isNamed(now, held)) {
        throw new Violation("V2: %s gives %s, not named in %s".formatted(node, held, now));
      }
      give(node, held.token(), state);
    }
  }

  /**
   * Checks that a keeper extends no token's lease grant while its voter's grant for another token
   * is still valid (G1).
   */
  @Override
  public void extended(NodeId node, Extension extension) {
    Given before = given.get(node);
    Token token = extension.terms().token();

    if (before != null
        && !before.token().equals(token)
        && world.now() + Nanos.MILLI < before.until()) {
      throw new Violation("V1: the keeper of %s extends %s over %s".formatted(node, token, before));
    }
    long until = virtual(node, extension.until());
    given.put(node, new Given(token, before == null ? until : Math.max(until, before.until())));
    Deque<MonotonicTime> recent = extensions.computeIfAbsent(node, _ -> new ArrayDeque<>());
    recent.addFirst(extension.until());
    if (recent.size() > RECENT_EXTENSIONS) {
      recent.removeLast();
    }
  }

  /**
   * Returns whether this lease slot only reflects an earlier extension by the voter's keeper, and
   * not a new grant.
   */
  private boolean isExtension(NodeId node, LeaseSlot.Held held) {
    return extensions.containsKey(node) && extensions.get(node).contains(held.until());
  }

  /**
   * V2: returns whether the voter's state names the token and the session. The caller tries the
   * states before and after the step, because a leader may grant the lease and propose a revocation
   * in the same step.
   */
  private static boolean isNamed(Optional<Phase> phase, LeaseSlot.Held held) {
    return phase
        .filter(known -> known.leasable().equals(Optional.of(held.token())))
        .filter(known -> known.lastHolder().equals(Optional.of(held.session())))
        .isPresent();
  }

  private void give(NodeId node, Token token, VoterState state) {
    Given before = given.get(node);
    MonotonicTime decided = Objects.requireNonNull(decisions.get(node), node.name());
    boolean overlaps =
        before != null
            && !before.token().equals(token)
            && virtual(node, decided) + Nanos.MILLI < before.until()
            && !isFenced(state, before.token());
    if (overlaps) {
      throw new Violation("V1: %s gives %s over %s".formatted(node, token, before));
    }
    long until = virtual(node, promisedUntil(state, decided));
    long earlier = before != null && before.token().equals(token) ? before.until() : until;
    given.put(node, new Given(token, Math.max(until, earlier)));
  }

  /**
   * Returns when the voter's lease grant ends. Normally that is one TTL after the voter's decision.
   * Once an operator has set a timing profile, the end is read from the lease slot instead, because
   * the holder then names the TTL in each request, and a renewal with a shorter TTL does not
   * shorten an earlier grant.
   */
  private static MonotonicTime promisedUntil(VoterState voter, MonotonicTime decided) {
    DatabaseState state = voter.replica().state().orElseThrow();
    return state.profile().isPresent()
        ? voter.slot().end().orElseThrow()
        : decided.plus(state.ttl().orElseThrow());
  }

  private static boolean isFenced(VoterState state, Token token) {
    return state
        .replica()
        .state()
        .filter(known ->
            known.phase() instanceof Phase.Granted granted
                && granted.fenced().equals(Optional.of(token)))
        .isPresent();
  }

  /** Only the holder's own release of this token ends a lease grant early (V4). */
  @Override
  public void sent(Envelope envelope) {
    NodeId node = envelope.from();
    if (envelope.message() instanceof Message.ReleaseAck ack
        && given.containsKey(node)
        && given.get(node).token().equals(ack.token())
        && slots.get(node) instanceof LeaseSlot.Empty) {
      given.remove(node);
    }
  }

  @Override
  public void happened() {
    for (Seat seat : seats) {
      Optional<Armed> armed = seat.node.guard().flatMap(guard -> guard.state().rights().armed());
      if (armed.isPresent() && !armed.equals(seat.armed)) {
        seat.armed = armed;
        requireMajority(seat.node.id(), armed.get());
      }
    }
  }

  private void requireMajority(NodeId holder, Armed now) {
    long end = virtual(holder, now.deadline().plus(world.guardBudget(world.node(holder))));
    boolean isCovered =
        countedBy(holder)
            .anyMatch(voters ->
                Majority.of(voters, voter -> isHeld(voter.node(), now.token(), end - Nanos.MILLI)));
    if (!isCovered) {
      throw new Violation(
          "V5: %s is armed with %s until %s, longer than a majority keeps its slots: %s"
              .formatted(holder, now.token(), Nanos.text(end), given));
    }
  }

  /**
   * Returns the voter sets in which the holder may count a majority: the set in its Instruction,
   * and the set with which its guard renews the lease.
   */
  private Stream<VoterSet> countedBy(NodeId holder) {
    Node node = world.node(holder);
    Optional<VoterSet> daemons =
        node.agent()
            .flatMap(AgentHost::state)
            .flatMap(AgentState::order)
            .map(Instruction::voters)
            .or(() -> world.database().map(DatabaseState::voters));
    Stream<VoterSet> guards =
        node
            .guard()
            .flatMap(guard -> guard.state().renewal())
            .map(one -> one.plan().voters())
            .stream();
    return Stream.concat(daemons.stream(), guards);
  }

  /**
   * Returns whether a voter has granted this token, and so refuses every other one, at least until
   * the given time.
   */
  boolean isHeld(NodeId voter, Token token, long until) {
    Given slot = given.get(voter);
    return slot != null && slot.token().equals(token) && slot.until() >= until;
  }

  private long virtual(NodeId node, MonotonicTime time) {
    return world.node(node).clock().virtualAt(time);
  }
}
