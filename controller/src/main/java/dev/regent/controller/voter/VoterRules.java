package dev.regent.controller.voter;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.Observations;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The entry point to the decision core of one voter for one database.
 *
 * <p>The daemon's actor and the simulator call only {@link #initial}, {@link #decide} and {@link
 * #nextWake}. Everything that the voter does is described by the returned {@link VoterStep}.
 */
public final class VoterRules {
  private VoterRules() {}

  /** Returns a voter's state at startup, before its first input, {@link VoterInput.Recovered}. */
  public static VoterState initial(VoterSetup file, Replica recovered, MonotonicTime now) {
    return initial(file, recovered, now, now);
  }

  /**
   * Returns the state at startup of a voter that has certainly granted no lease since {@code
   * silentSince}. A restarted voter has forgotten its last grant, so it treats its lease slot as
   * taken for as long as any lease can last (V3). That wait is counted from {@code silentSince}.
   */
  public static VoterState initial(
      VoterSetup file, Replica recovered, MonotonicTime now, MonotonicTime silentSince) {
    VoterSetup setup = recovered.state().map(file::by).orElse(file);
    Duration ttl = recovered.ttl(setup.lease().ttl());
    Duration timeout = setup.election().electionTimeout();
    Duration stagger = setup.election().stagger().multipliedBy(setup.rank());
    return new VoterState(
        setup,
        recovered,
        recovered.promised(),
        new Leadership.Following(
            Optional.empty(),
            recovered.promised(),
            now,
            now.plus(timeout).plus(stagger),
            MonotonicTime.ZERO),
        recovered.isFormed() ? LeaseSlot.afterRestart(silentSince, ttl) : new LeaseSlot.Empty(),
        new RenewalTracker(
            recovered.state().flatMap(state -> state.phase().leasable()),
            now,
            recovered.isFormed() ? now.plus(ttl).plus(setup.lease().suspectTime()) : now,
            false),
        Observations.EMPTY,
        List.of(),
        Optional.empty(),
        LeaderMemory.NONE,
        Optional.empty());
  }

  /** Processes one input. Every input has a defined result in every state. */
  public static VoterStep decide(
      VoterState state, VoterInput input, MonotonicTime now, Instant wall) {
    Turn turn = new Turn(state, now, wall);
    switch (input) {
      case VoterInput.Recovered recovered -> Recovery.begin(turn, recovered);
      case VoterInput.Received received -> received(turn, received.envelope());
      case VoterInput.Wake wake -> Timeouts.wake(turn);
      case VoterInput.Asked asked ->
          OperatorCommands.asked(
              turn, VoterState.Ask.of(turn.setup().self(), asked.id(), asked.command()));
      case VoterInput.MembershipChanged(var view) ->
          turn.become(turn.observations().with(turn.observations().membership().with(view, now)));
      case VoterInput.Found(var code, var message) ->
          turn.keep(turn.upkeep().warning(code, message));
      case VoterInput.PersistTook took -> Leader.persistTook(turn, took.duration());
    }
    Leader.act(turn);
    return turn.done();
  }

  /** Returns when the voter next needs a {@link VoterInput.Wake}, if no other input comes first. */
  public static MonotonicTime nextWake(VoterState state) {
    return Timeouts.nextWake(state);
  }

  private static void received(Turn turn, Envelope envelope) {
    if (isForeign(turn.state(), envelope)) {
      OtherFormation.received(turn, envelope);
      return;
    }
    dispatch(turn, envelope);
  }

  private static void dispatch(Turn turn, Envelope envelope) {
    Message message = envelope.message();
    switch (message) {
      case Message.Hello hello -> Formation.hello(turn, envelope.from(), hello);
      case Message.ConfirmVector confirm -> Formation.confirm(turn, envelope.from(), confirm);
      case Message.VectorConfirmed done -> Formation.confirmed(turn, done);
      case Message.Form form -> Formation.form(turn, form);
      case Message.PreVote preVote -> Elections.preVote(turn, envelope.from(), preVote);
      case Message.PreVoteReply reply -> Elections.preVoteReply(turn, reply);
      case Message.Prepare prepare -> Elections.prepare(turn, envelope.from(), prepare);
      case Message.Promise promise -> Elections.promise(turn, promise);
      case Message.PrepareRefused refused -> Elections.refused(turn, refused);
      case Message.Accept accept -> Follower.accept(turn, envelope.from(), accept);
      case Message.Accepted accepted -> Leader.accepted(turn, accepted);
      case Message.AcceptRefused refused -> Leader.meets(turn, refused.promised());
      case Message.EntryWanted wanted -> SettingsDelivery.wanted(turn, envelope.from(), wanted);
      case Message.Beat beat -> Follower.beat(turn, envelope.from(), beat);
      case Message.BeatReply reply -> Leader.beatReply(turn, reply);
      case Message.HandOver handOver -> Elections.handOver(turn, handOver);
      case Message.LeaseRequest request -> LeaseControl.request(turn, envelope.from(), request);
      case Message.Release release -> LeaseControl.release(turn, envelope.from(), release);
      case Message.Report report -> Leader.reported(turn, report.report());
      case Message.CommandRequest asked ->
          OperatorCommands.asked(turn, VoterState.Ask.of(envelope.from(), asked));
      case Message.CommandReply reply -> turn.effect(new Effect.Answer(reply.id(), reply.result()));
      case Message.SettingsTried tried -> SettingsTrial.answered(turn, tried);
      case Instruction _,
          Message.ReportRequest _,
          Message.TrySettings _,
          Message.LeaseAck _,
          Message.LeaseRefused _,
          Message.ReleaseAck _ ->
          misrouted(turn, message);
    }
  }

  private static void misrouted(Turn turn, Message message) {
    turn.note(
        Effect.Level.ERROR, "an agent's message came to a voter: " + MessageText.kind(message));
  }

  private static boolean isForeign(VoterState state, Envelope envelope) {
    return envelope.formation().isPresent()
        && state.replica().state().isPresent()
        && !envelope.formation().get().equals(state.replica().state().get().formation());
  }

  /**
   * Returns the highest revision that this voter has committed as leader, or NONE for a follower.
   */
  public static Revision committed(VoterState state) {
    return state.leadership() instanceof Leadership.Leading leading
        ? leading.known()
        : Revision.NONE;
  }
}
