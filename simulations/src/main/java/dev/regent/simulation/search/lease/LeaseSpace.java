package dev.regent.simulation.search.lease;

import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Session;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.search.model.DecisionFunctions;
import dev.regent.simulation.search.model.GrantSequence;
import dev.regent.simulation.search.model.LeaseBounds;
import dev.regent.simulation.search.model.Participants;
import dev.regent.simulation.search.model.SentMessage;
import dev.regent.simulation.search.model.VoterSteps;
import dev.regent.simulation.search.state.Interner;
import dev.regent.simulation.search.state.SortedInts;
import dev.regent.simulation.search.state.Space;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state space of the lease. Three real voters receive a fixed list of ledger entries, a {@link
 * GrantSequence}, which moves the primary role from node a to node b. These two data nodes each run
 * a real agent and a real guard. In one step, the clock ticks, a message, entry or instruction
 * arrives, an agent or a guard checks the clock or PostgreSQL, an agent's pending work on
 * PostgreSQL is carried out, or a daemon or a machine crashes and restarts.
 *
 * <p>No process has to act in time, so the search includes frozen processes. The exception is a
 * guard. After its deadline, it kills PostgreSQL within the time that is reserved for that, the
 * guard budget (H3).
 *
 * <p>Each state is encoded as a row of numbers ({@link LeaseRow}). It holds the three voters, the
 * two data nodes, the tick, the last committed entry, what the bounds still allow, and all messages
 * that were sent. The bounds limit the crashes, the journal losses, and how often a node can send
 * lease requests or releases to the voters.
 */
public final class LeaseSpace implements Space {
  private static final MonotonicTime ORIGIN = MonotonicTime.ZERO.plus(Duration.ofHours(1));

  private final LeaseBounds bounds;
  private final DecisionFunctions core;
  private final List<Entry> plot;
  private final Interner<SentMessage> posts = new Interner<>();
  private final VoterSteps voters;
  private final NodeSteps nodes;
  private final LeaderMessages script;
  private final Arrivals atVoters;
  private final Arrivals atAgents;

  public LeaseSpace(LeaseBounds bounds, DecisionFunctions core) {
    this.bounds = bounds;
    this.core = core;
    this.plot = bounds.plot().entries();
    this.voters =
        new VoterSteps(
            new VoterSteps.Shell(
                core, bounds.timings(), Message.LeaseAck.class::isInstance, new VoterSlots()),
            posts);
    this.nodes = new NodeSteps(core, posts);
    this.script = new LeaderMessages(plot, posts);
    this.atVoters =
        new Arrivals((tick, post) -> voters.act(posts.value(post).asInput(), atVoter(tick)));
    this.atAgents =
        new Arrivals(
            (tick, post) -> nodes.act(new NodeAction.Hear(posts.value(post)), atHolder(tick)));
  }

  @Override
  public int[] start() {
    int[] row = new int[LeaseRow.POSTS];
    for (int i = 0; i < LeaseRow.VOTERS; i++) {
      Replica replica = Participants.replica(Participants.NODES.get(i), plot.getFirst());
      row[i] = voters.settled(replica, atVoter(row[LeaseRow.TICKS]));
    }
    for (int i = 0; i < LeaseRow.NODES; i++) {
      row[LeaseRow.VOTERS + i] =
          instructed(Participants.DATA_NODES.get(i), atHolder(row[LeaseRow.TICKS]));
      row[LeaseRow.ROUNDS + i] = i == 0 ? bounds.rounds() : 1;
      row[LeaseRow.RELEASES + i] = 1;
    }
    row[LeaseRow.CRASHES] = bounds.crashes();
    row[LeaseRow.LOSSES] = bounds.plot() == GrantSequence.REPLACEMENT ? 1 : 0;
    return row;
  }

  /**
   * Returns the initial state of a data node, after it has booted, and its agent has probed
   * PostgreSQL and done the first piece of work that this called for.
   */
  private int instructed(NodeId node, MonotonicTime now) {
    Session session = Participants.session(node, 1);
    DataNodeState booted =
        NodeTurn.booted(
            core, Participants.agent(node, bounds.timings()), NodeTurn.guard(session, false), now);
    int number = nodes.of(booted.forgetting());
    for (NodeAction act : List.of(new NodeAction.Look(), new NodeAction.Work())) {
      number = nodes.step(number, nodes.act(act, now)).next();
    }
    return number;
  }

  private MonotonicTime atVoter(int tick) {
    return ORIGIN.plus(bounds.atVoter(tick));
  }

  private MonotonicTime atHolder(int tick) {
    return ORIGIN.plus(bounds.atHolder(tick));
  }

  @Override
  public void expand(int[] row, Sink sink) {
    for (int i = 0; i < LeaseRow.VOTERS; i++) {
      moveVoter(row, i, sink);
    }
    for (int i = 0; i < LeaseRow.NODES; i++) {
      moveNode(row, i, sink);
    }
    if (row[LeaseRow.TICKS] < bounds.ticks()) {
      tick(row, sink);
    }
  }

  private void moveVoter(int[] row, int index, Sink sink) {
    NodeId self = Participants.NODES.get(index);
    for (int at = LeaseRow.POSTS; at < row.length; at++) {
      SentMessage post = posts.value(row[at]);
      if (post.to().equals(self) && !post.message().isForAgent()) {
        vote(row, index, row[at], sink);
      }
    }
    learn(row, index, sink);
    if (self.equals(Participants.W)) {
      dieAsWitness(row, sink);
    }
  }

  /**
   * Delivers ledger entries to a voter (L3). The next entry is proposed once its predecessor is
   * committed, and committed entries may arrive again.
   */
  private void learn(int[] row, int index, Sink sink) {
    int committed = row[LeaseRow.COMMITTED];
    for (int i = 1; i <= Math.min(committed + 1, plot.size() - 1); i++) {
      if (i <= committed || mayPropose(row, plot.get(i))) {
        vote(row, index, script.accept(index, i), sink);
      }
    }
    VoterState state = voters.state(row[index]);
    if (!state.replica().admitted() && state.replica().isFormed()) {
      vote(row, index, script.beat(index, committed), sink);
    }
  }

  /**
   * Returns whether the leader may propose the entry. Some entries wait for a fact outside the
   * ledger, for example that the old holder's machine has gone down.
   */
  private boolean mayPropose(int[] row, Entry entry) {
    return ProposalPreconditions.of(entry.event())
        .isOpen(entry, nodes.node(row[LeaseRow.VOTERS]), atHolder(row[LeaseRow.TICKS]));
  }

  private void vote(int[] row, int index, int post, Sink sink) {
    int act = atVoters.of(row[LeaseRow.TICKS], post);
    Way way = new Way(() -> posts.value(post).toString(), sink);
    tell(row, index, voters.step(row[index], act), way);
  }

  private void dieAsWitness(int[] row, Sink sink) {
    int index = Participants.NODES.indexOf(Participants.W);
    if (row[LeaseRow.CRASHES] > 0) {
      int[] spent = LeaseRow.spending(row, LeaseRow.CRASHES);
      VoterSteps.Step step = voters.restart(row[index], atVoter(row[LeaseRow.TICKS]));
      tell(spent, index, step, new Way(() -> "w dies and comes back", sink));
    }
    if (row[LeaseRow.LOSSES] > 0) {
      int[] spent = LeaseRow.spending(row, LeaseRow.LOSSES);
      VoterSteps.Step step =
          voters.restart(Replica.blank(Participants.W), atVoter(row[LeaseRow.TICKS]));
      tell(spent, index, step, new Way(() -> "w comes back without its journal", sink));
    }
  }

  /** The description of a step, and the sink that receives the step. */
  private record Way(Supplier<String> words, Sink sink) {
    /** Reports the rule that the step broke, or else the state that it reached. */
    void end(int[] next, Optional<String> broken) {
      broken.ifPresentOrElse(rule -> sink.broken(words, rule), () -> sink.reached(next, words));
    }
  }

  private void tell(int[] row, int index, VoterSteps.Step step, Way way) {
    if (step.broken().isPresent()) {
      way.sink().broken(way.words(), step.broken().get());
      return;
    }
    int[] next = SortedInts.put(LeaseRow.posting(row, step.sent()), index, step.next());
    if (!Arrays.equals(next, row)) {
      Replica before = voters.state(row[index]).replica();
      if (!before.equals(voters.state(step.next()).replica())) {
        next[LeaseRow.COMMITTED] = LeaseRow.committed(next, plot, voters);
      }
      way.sink().reached(next, way.words());
    }
  }

  private void moveNode(int[] row, int index, Sink sink) {
    NodeId self = Participants.DATA_NODES.get(index);
    for (int at = LeaseRow.POSTS; at < row.length; at++) {
      SentMessage post = posts.value(row[at]);
      if (post.to().equals(self) && post.message().isForAgent()) {
        hear(row, index, row[at], sink);
      }
    }
    Session session = nodes.node(row[LeaseRow.VOTERS + index]).agent().session();
    for (int i = 0; i <= row[LeaseRow.COMMITTED]; i++) {
      script.instruction(session, i).ifPresent(post -> hear(row, index, post, sink));
    }
    for (NodeAction act : NodeActions.ANY_TIME) {
      int number = nodes.act(act, atHolder(row[LeaseRow.TICKS]));
      act(row, index, number, new Way(() -> self + NodeActions.words(act), sink));
    }
    if (row[LeaseRow.CRASHES] > 0) {
      dieAsDataNode(LeaseRow.spending(row, LeaseRow.CRASHES), index, sink);
    }
  }

  /** Lets a data node die in each way. Its voter restarts too, as it runs in the same daemon. */
  private void dieAsDataNode(int[] row, int index, Sink sink) {
    VoterSteps.Step restart = voters.restart(row[index], atVoter(row[LeaseRow.TICKS]));
    int[] reborn = SortedInts.put(row, index, restart.next());
    for (NodeAction act : NodeActions.DEATHS) {
      int number = nodes.act(act, atHolder(row[LeaseRow.TICKS]));
      new Way(() -> Participants.DATA_NODES.get(index) + NodeActions.words(act), sink)
          .end(
              after(reborn, index, number),
              restart.broken().or(nodes.step(row[LeaseRow.VOTERS + index], number)::broken));
    }
  }

  private void hear(int[] row, int index, int post, Sink sink) {
    Way way = new Way(() -> posts.value(post).toString(), sink);
    act(row, index, atAgents.of(row[LeaseRow.TICKS], post), way);
  }

  private void act(int[] row, int index, int act, Way way) {
    NodeSteps.Step step = nodes.step(row[LeaseRow.VOTERS + index], act);
    if (step.broken().isPresent()) {
      way.sink().broken(way.words(), step.broken().get());
      return;
    }
    int[] next = after(row, index, act);
    if (!Arrays.equals(next, row)) {
      way.sink().reached(next, way.words());
    }
  }

  private int[] after(int[] row, int index, int act) {
    NodeSteps.Step step = nodes.step(row[LeaseRow.VOTERS + index], act);
    int[] next = LeaseRow.sending(row, LeaseRow.ROUNDS + index, step.requests().all());
    next = LeaseRow.sending(next, LeaseRow.RELEASES + index, step.releases().all());
    return SortedInts.put(next, LeaseRow.VOTERS + index, step.next());
  }

  /**
   * Advances all clocks by one tick. A guard that has used up its guard budget kills PostgreSQL in
   * this step. Voters also drop their expired lease grants in this step. Letting them do that later
   * would show nothing new, because a voter treats an expired grant like no grant at all (V1).
   */
  private void tick(int[] row, Sink sink) {
    int[] next = SortedInts.put(row, LeaseRow.TICKS, row[LeaseRow.TICKS] + 1);
    MonotonicTime now = atHolder(next[LeaseRow.TICKS]);
    MonotonicTime byVoters = atVoter(next[LeaseRow.TICKS]);
    Optional<String> broken = Optional.empty();
    for (int i = 0; i < LeaseRow.VOTERS; i++) {
      if (voters.state(row[i]).slot().end().filter(byVoters::isAtLeast).isPresent()) {
        VoterSteps.Step step = voters.step(row[i], voters.act(new VoterInput.Wake(), byVoters));
        next[i] = step.next();
        broken = broken.or(step::broken);
      }
    }
    for (int i = LeaseRow.VOTERS; i < LeaseRow.VOTERS + LeaseRow.NODES; i++) {
      if (nodes.node(row[i]).killedBy().filter(now::isAtLeast).isPresent()) {
        NodeSteps.Step step = nodes.step(row[i], nodes.act(new NodeAction.Tick(), now));
        next[i] = step.next();
        broken = broken.or(step::broken);
      }
    }
    new Way(() -> "time goes on to tick " + next[LeaseRow.TICKS], sink).end(next, broken);
  }

  @Override
  public Optional<String> violation(int[] row) {
    List<DataNodeState> both =
        Arrays.stream(row, LeaseRow.VOTERS, LeaseRow.VOTERS + LeaseRow.NODES)
            .mapToObj(nodes::node)
            .toList();
    return LeaseChecks.violation(both, atHolder(row[LeaseRow.TICKS]));
  }
}
