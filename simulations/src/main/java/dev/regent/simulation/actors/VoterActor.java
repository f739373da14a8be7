package dev.regent.simulation.actors;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.voter.DatabaseActor;
import dev.regent.controller.actor.voter.DatabaseCommand;
import dev.regent.controller.actor.voter.DatabasePorts;
import dev.regent.controller.actor.voter.DatabaseSetup;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.simulation.world.base.WorldProbe;
import dev.regent.simulation.world.node.VoterHost;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the real event-sourced {@link DatabaseActor} in an actor system of its own.
 *
 * <p>It checks the actor's guarantees: whenever the actor publishes its state, the ledger in that
 * state equals what a replay of the journal would give; no message is sent before the journal
 * events that it depends on are durable; and only a failed write ends the actor.
 */
final class VoterActor implements VoterHost {
  private final DaemonProcess process;
  private final NodeId self;
  private final Consumer<Envelope> network;
  private final WatchedCore core;
  private final VoterView view = new VoterView();
  private final ActorSystem<DatabaseCommand> voter;
  private final ActorRef<CommandResult> person;

  VoterActor(DaemonProcess process, VoterSetup setup, Consumer<Envelope> network) {
    this.process = process;
    this.self = setup.self();
    this.network = network;
    var _ = view.subscribe(snapshot -> process.check(() -> shown(snapshot)));
    this.core = new WatchedCore(self, process.sim().trace(), Plugins.journal(process));
    var clock = process.parts().clock();
    DatabaseSetup about =
        new DatabaseSetup(
            core,
            setup,
            () -> {
              process.sim().probe().deciding(self);
              return clock.now();
            },
            clock::wall,
            process.sim().random()::next,
            () -> "a simulated disk",
            process.disk(),
            process.disk().acknowledged(),
            process.parts().keeper().link());
    Behavior<DatabaseCommand> actor =
        DatabaseActor.create(
            about, new DatabasePorts(this::send, view, new Milestones(clock::wall)));
    this.voter = VirtualSystem.start("voter-" + self, actor, process);
    this.person = voter.systemActorOf(listening(), "person", Props.empty());
  }

  private Behavior<CommandResult> listening() {
    return Behaviors.receiveMessage(result -> {
      process.sim().trace().event(self, "is answered", result);
      return Behaviors.same();
    });
  }

  /** Does nothing, because the actor starts by itself once it has read its journal. */
  @Override
  public void begin() {}

  @Override
  public void receive(Envelope envelope) {
    tell(new VoterInput.Received(OnTheWire.carried(envelope)));
  }

  @Override
  public void hint(Map<NodeId, Membership.State> view) {
    tell(new VoterInput.MembershipChanged(view));
  }

  private void tell(VoterInput input) {
    voter.tell(new DatabaseCommand.Input(input));
  }

  @Override
  public void ask(Command command) {
    voter.tell(new DatabaseCommand.Ask(command, person));
  }

  @Override
  public void finish() {
    if (process.disk().volume().takesWrites()) {
      Plugins.keep(process);
    }
  }

  @Override
  public void crash() {
    Plugins.leaveToChance(process);
  }

  @Override
  public Optional<VoterState> state() {
    return view.state();
  }

  private void send(Envelope envelope) {
    process.check(() -> core.requireDurable(envelope.message()));
    if (envelope.message() instanceof Instruction instruction) {
      process.check(() -> process.sim().probe().claimed(self, instruction.revision()));
    }
    network.accept(envelope);
  }

  private void shown(VoterView.Snapshot snapshot) {
    switch (snapshot) {
      case VoterView.Snapshot.Up(var state) -> {
        if (!state.replica().equals(process.disk().recovered())) {
          throw new WorldProbe.Violation(
              "%s is %s, but its journal says %s"
                  .formatted(self, state.replica(), process.disk().recovered()));
        }
        process.sim().probe().voter(self, state);
      }
      case VoterView.Snapshot.Down(var why) -> {
        process.sim().trace().news(self, "voter is down", why);
        if (!process.mayFailToWrite()) {
          throw new WorldProbe.Violation("%s: the voter's life ended: %s".formatted(self, why));
        }
      }
    }
  }
}
