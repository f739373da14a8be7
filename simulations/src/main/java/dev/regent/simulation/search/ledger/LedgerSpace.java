package dev.regent.simulation.search.ledger;

import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.search.model.DecisionFunctions;
import dev.regent.simulation.search.model.LedgerBounds;
import dev.regent.simulation.search.model.Participants;
import dev.regent.simulation.search.model.SentMessage;
import dev.regent.simulation.search.model.VoterChange;
import dev.regent.simulation.search.model.VoterSteps;
import dev.regent.simulation.search.state.IntRow;
import dev.regent.simulation.search.state.Interner;
import dev.regent.simulation.search.state.SortedInts;
import dev.regent.simulation.search.state.Space;
import dev.regent.simulation.search.state.StateTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state space of the ledger, with real voters whose timers the search controls. In one step, a
 * voter stands for election, a timer expires, a message arrives, a leader sends a heartbeat, an
 * operator gives a command, or a daemon crashes (possibly while it writes) or loses its journal.
 *
 * <p>A voter normally refuses a candidate while it hears its leader (L8), unless that leader has
 * handed the leadership over. Every candidate here stands as if after such a handover, so that an
 * election can begin at any time.
 *
 * <p>Each state is encoded as a row of numbers. It holds up to four voters, how many candidacies,
 * commands, crashes and journal losses the bounds still allow, the number of committed entries,
 * those entries, and all messages that were sent.
 */
public final class LedgerSpace implements Space {
  private static final int VOTERS = Participants.EVERYBODY.size();
  private static final int CANDIDACIES = VOTERS;
  private static final int COMMANDS = VOTERS + 1;
  private static final int CRASHES = VOTERS + 2;
  private static final int LOSSES = VOTERS + 3;
  private static final int COMMITTED = VOTERS + 4;
  private static final List<NodeId> CANDIDATES = List.of(Participants.A, Participants.W);
  private static final List<Command> ORDERS =
      List.of(
          new Command.Pause("operator"), new Command.Failover(Optional.empty(), true, "operator"));

  private final LedgerBounds bounds;
  private final Interner<SentMessage> posts = new Interner<>();
  private final Interner<Entry> entries = new Interner<>();
  private final VoterSteps steps;
  private final LedgerChecks checks;
  private final List<Integer> arrivals = new ArrayList<>();
  private final StateTable checked = new StateTable();
  private final int beat;
  private final int late;
  private final Entry root;

  public LedgerSpace(LedgerBounds bounds, DecisionFunctions core) {
    this.bounds = bounds;
    this.root = bounds.change().root();
    this.steps =
        new VoterSteps(
            new VoterSteps.Shell(
                core, Profile.DEFAULT.lease(), this::travels, new ClocklessVoterState()),
            posts);
    this.beat = now(new VoterInput.Wake());
    this.late = steps.act(new VoterInput.Wake(), ClocklessVoterState.LATE);
    this.checks = new LedgerChecks(root, posts, entries);
  }

  private boolean travels(Message message) {
    return switch (message) {
      case Message.Prepare _, Message.Promise _, Message.Accept _, Message.Accepted _ -> true;
      case Message.PrepareRefused _, Message.AcceptRefused _ -> bounds.refusals();
      case Message.Hello _, Message.Beat _ -> newcomersSpeak();
      // M3: of the replies to heartbeats, only those of the joining node c affect a decision here,
      // because they tell the leader how much of the ledger c has.
      case Message.BeatReply reply -> reply.voter().node().equals(Participants.C);
      case Message other -> false;
    };
  }

  private boolean isChanging() {
    return bounds.change() != VoterChange.NONE;
  }

  private boolean newcomersSpeak() {
    return bounds.losses() > 0 || bounds.change().isJoining();
  }

  @Override
  public int[] start() {
    int[] row = new int[COMMITTED + 1];
    for (NodeId node : bounds.change().nodes()) {
      row[Participants.EVERYBODY.indexOf(node)] =
          steps.settled(Participants.replica(node, root), ClocklessVoterState.NOW);
    }
    row[CANDIDACIES] = bounds.candidacies();
    row[COMMANDS] = bounds.commands();
    row[CRASHES] = bounds.crashes();
    row[LOSSES] = bounds.losses();
    return row;
  }

  @Override
  public void expand(int[] row, Sink sink) {
    for (int i = 0; i < bounds.change().nodes().size(); i++) {
      Actor actor = new Actor(new IntRow(row), i, sink);
      deliver(actor);
      stand(actor);
      runOut(actor);
      command(actor);
      die(actor);
    }
  }

  /** One voter in one state of the search. */
  private record Actor(IntRow state, int index, Sink sink) {
    int[] row() {
      return state.all();
    }

    NodeId node() {
      return Participants.EVERYBODY.get(index);
    }

    int voter() {
      return row()[index];
    }

    Actor spending(int bound) {
      return new Actor(new IntRow(SortedInts.put(row(), bound, row()[bound] - 1)), index, sink);
    }

    int firstPost() {
      return COMMITTED + 1 + row()[COMMITTED];
    }
  }

  private void deliver(Actor actor) {
    for (int at = actor.firstPost(); at < actor.row().length; at++) {
      SentMessage post = posts.value(actor.row()[at]);
      if (post.to().equals(actor.node())) {
        take(actor, arrival(actor.row()[at]), post::toString);
      }
    }
  }

  private void stand(Actor actor) {
    VoterState state = steps.state(actor.voter());
    if (actor.row()[CANDIDACIES] > 0
        && CANDIDATES.contains(actor.node())
        && state.leadership() instanceof Leadership.Following following) {
      SentMessage told =
          new SentMessage(actor.node(), actor.node(), new Message.HandOver(following.term()));
      take(
          actor.spending(CANDIDACIES),
          now(told.asInput()),
          () -> actor.node() + " stands for leader");
    }
  }

  /** Lets a timer expire: a candidate gives up, or a leader steps down or sends a heartbeat. */
  private void runOut(Actor actor) {
    Leadership leadership = steps.state(actor.voter()).leadership();
    if (!(leadership instanceof Leadership.Following)) {
      VoterSteps.Step step = steps.step(actor.voter(), late);
      tell(actor, step, () -> actor.node() + " gives up");
    }
    if (leadership instanceof Leadership.Leading leading && mayBeat(leading)) {
      take(actor, beat, () -> actor.node() + " beats");
    }
  }

  /**
   * Returns whether a heartbeat can lead to a new state, which is only so if the search loses
   * journals or changes the voters. In a search that only changes the voters, no heartbeat is
   * needed while the leader has an uncommitted entry. It would repeat messages that were already
   * sent, and those may arrive again at any time.
   */
  private boolean mayBeat(Leadership.Leading leading) {
    return bounds.losses() > 0 || (isChanging() && leading.pending().isEmpty());
  }

  private void command(Actor actor) {
    if (actor.row()[COMMANDS] > 0 && steps.state(actor.voter()).isLeading()) {
      for (Command command : ORDERS) {
        take(
            actor.spending(COMMANDS),
            now(new VoterInput.Asked(1, command)),
            () -> actor.node() + " is told " + command);
      }
    }
  }

  private void die(Actor actor) {
    if (actor.row()[CRASHES] > 0) {
      VoterSteps.Step step = steps.restart(actor.voter(), ClocklessVoterState.NOW);
      tell(actor.spending(CRASHES), step, () -> actor.node() + " dies and comes back");
    }
    if (actor.row()[LOSSES] > 0) {
      VoterSteps.Step step = steps.restart(Replica.blank(actor.node()), ClocklessVoterState.NOW);
      tell(actor.spending(LOSSES), step, () -> actor.node() + " comes back without its journal");
    }
  }

  private int now(VoterInput input) {
    return steps.act(input, ClocklessVoterState.NOW);
  }

  /** Returns the cached number that identifies the arrival of a message. */
  private int arrival(int post) {
    while (arrivals.size() <= post) {
      arrivals.add(now(posts.value(arrivals.size()).asInput()));
    }
    return arrivals.get(post);
  }

  private void take(Actor actor, int act, Supplier<String> how) {
    VoterSteps.Step step = steps.step(actor.voter(), act);
    tell(actor, step, how);
    if (actor.row()[CRASHES] > 0) {
      for (VoterSteps.Torn torn : step.torn()) {
        VoterSteps.Step after = steps.restart(torn.left(), ClocklessVoterState.NOW);
        int[] all = SortedInts.with(after.sent(), torn.sent());
        tell(
            actor.spending(CRASHES),
            new VoterSteps.Step(after.next(), new IntRow(all), List.of(), after.broken()),
            () -> how.get() + ", but " + actor.node() + " dies while it stores, and comes back");
      }
    }
  }

  private void tell(Actor actor, VoterSteps.Step step, Supplier<String> how) {
    if (step.broken().isPresent()) {
      actor.sink().broken(how, step.broken().get());
      return;
    }
    int[] row = actor.row();
    int[] committed = Arrays.copyOfRange(row, COMMITTED + 1, actor.firstPost());
    int[] sent = Arrays.copyOfRange(row, actor.firstPost(), row.length);
    int[] moreCommitted = SortedInts.with(committed, committedBy(step.next()));
    int[] moreSent = SortedInts.with(sent, step.sent());
    boolean changes =
        step.next() != actor.voter()
            || moreCommitted.length != committed.length
            || moreSent.length != sent.length;
    if (changes) {
      int[] next = Arrays.copyOf(row, COMMITTED + 1 + moreCommitted.length + moreSent.length);
      next[actor.index()] = step.next();
      next[COMMITTED] = moreCommitted.length;
      System.arraycopy(moreCommitted, 0, next, COMMITTED + 1, moreCommitted.length);
      int firstPost = COMMITTED + 1 + moreCommitted.length;
      System.arraycopy(moreSent, 0, next, firstPost, moreSent.length);
      actor.sink().reached(next, how);
    }
  }

  /** Returns the last entry that the voter has committed, if it is an active leader. */
  private int[] committedBy(int voter) {
    return steps.state(voter).leadership() instanceof Leadership.Leading leading && leading.active()
        ? new int[] {entries.of(leading.committed())}
        : new int[0];
  }

  @Override
  public Optional<String> violation(int[] row) {
    int[] said = Arrays.copyOfRange(row, COMMITTED, row.length);
    if (!checked.add(said, 0)) {
      return Optional.empty();
    }
    int firstPost = COMMITTED + 1 + row[COMMITTED];
    return checks.violation(
        Arrays.copyOfRange(row, COMMITTED + 1, firstPost),
        Arrays.copyOfRange(row, firstPost, row.length));
  }
}
