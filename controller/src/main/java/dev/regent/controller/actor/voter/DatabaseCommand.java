package dev.regent.controller.actor.voter;

import akka.actor.typed.ActorRef;
import dev.regent.controller.voter.VoterInput;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;

/** The messages of a {@link DatabaseActor}. They never leave the process. */
public sealed interface DatabaseCommand {
  /** An input for the voter's core. */
  record Input(VoterInput input) implements DatabaseCommand {}

  /**
   * An operator's command. It is answered when it is committed or refused. It may also never be
   * answered, so the sender needs a timeout.
   */
  record Ask(Command command, ActorRef<CommandResult> replyTo) implements DatabaseCommand {}

  /** Asks for the state after all earlier messages have been processed. */
  record GetState(ActorRef<VoterView.Snapshot> replyTo) implements DatabaseCommand {}

  /** The time that the voter asked for has come. */
  record Wake() implements DatabaseCommand {}

  /**
   * Prompts the actor to process the inputs that it has queued for itself in {@link VoterShell},
   * such as the news that the journal has been read.
   */
  record Due() implements DatabaseCommand {}
}
