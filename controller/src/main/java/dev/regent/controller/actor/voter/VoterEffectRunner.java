package dev.regent.controller.actor.voter;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.transport.Router;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.state.DatabaseState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Performs a voter's effects. It sends messages, answers commands, writes log lines, and records
 * milestones, which are the steps that this node reaches in a failover or switchover.
 */
final class VoterEffectRunner {
  private final ActorContext<DatabaseCommand> context;
  private final DatabaseName database;
  private final NodeId self;
  private final Router router;
  private final Milestones milestones;
  private final Logger log;
  private final Map<Long, ActorRef<CommandResult>> asking = new HashMap<>();
  private long lastId;

  VoterEffectRunner(
      ActorContext<DatabaseCommand> context, DatabaseSetup setup, DatabasePorts ports) {
    this.context = context;
    this.database = setup.voter().database().name();
    this.self = setup.voter().self();
    this.router = ports.router();
    this.milestones = ports.milestones();
    this.log = context.getLog();
    // The IDs start at random, so that a late answer from before a restart matches no command.
    this.lastId = setup.random().nextLong() >>> 16;
  }

  /** Records the sender of a command, and returns the input for the core. */
  VoterInput asked(DatabaseCommand.Ask ask) {
    lastId++;
    asking.put(lastId, ask.replyTo());
    return new VoterInput.Asked(lastId, ask.command());
  }

  /**
   * Forgets the waiting senders after a restart, because the core no longer knows their commands.
   */
  void forget() {
    asking.clear();
  }

  void carryOut(List<Effect> effects, VoterState state) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send send -> send(send, state);
        case Effect.Answer(var id, var result) -> answer(id, result);
        case Effect.Note(var level, var text) -> note(level, text, state);
        case Effect.Reached(var milestone, var about) -> milestones.add(milestone, about);
      }
    }
  }

  private void send(Effect.Send send, VoterState state) {
    Envelope envelope =
        new Envelope(
            database,
            state.replica().state().map(DatabaseState::formation),
            self,
            send.to(),
            send.message());
    if (send.to().equals(self) && !send.message().isForAgent()) {
      context.getSelf().tell(new DatabaseCommand.Input(new VoterInput.Received(envelope)));
    } else {
      router.send(envelope);
    }
  }

  private void answer(long id, CommandResult result) {
    ActorRef<CommandResult> asker = asking.remove(id);
    if (asker != null) {
      asker.tell(result);
    }
  }

  private void note(Effect.Level level, String text, VoterState state) {
    LoggingEventBuilder line =
        switch (level) {
          case INFO -> log.atInfo();
          case WARN -> log.atWarn();
          case ERROR -> log.atError();
        };
    line.addKeyValue("database", database)
        .addKeyValue("node", self)
        .addKeyValue("accepted", state.replica().acceptedRevision())
        .addKeyValue("promised", state.replica().promised())
        .log(text);
  }
}
