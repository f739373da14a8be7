package dev.regent.controller.actor.voter;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import dev.regent.controller.actor.ActorSystemExtension;
import dev.regent.protocol.MonotonicTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A voter's timer fires even if an earlier timer message was lost. */
class VoterTimerTest {
  private static final DatabaseCommand WAKE = new DatabaseCommand.Wake();
  private static final DatabaseCommand SET = new DatabaseCommand.Due();

  @RegisterExtension
  final ActorSystemExtension actors = new ActorSystemExtension(ConfigFactory.empty());

  @Test
  void aTimerWhoseMessageWasDroppedCanBeSetAgainForTheSameTime() {
    TestProbe<DatabaseCommand> probe = actors.kit().createTestProbe(DatabaseCommand.class);
    ActorRef<DatabaseCommand> deaf = actors.kit().spawn(deaf(probe.ref()));
    deaf.tell(SET);
    probe.expectMessage(WAKE);
    deaf.tell(SET);
    probe.expectMessage(WAKE);
  }

  /** Drops every timer message, as a full stash does, and reports it to the test. */
  private static Behavior<DatabaseCommand> deaf(ActorRef<DatabaseCommand> probe) {
    return Behaviors.withTimers(timers -> {
      VoterTimer alarm = new VoterTimer(timers, () -> MonotonicTime.ZERO);
      return Behaviors.receiveMessage(message -> {
        if (message.equals(SET)) {
          alarm.set(MonotonicTime.ZERO);
        } else {
          probe.tell(message);
        }
        return Behaviors.same();
      });
    });
  }
}
