package dev.regent.simulation.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.scene.SceneKit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Holds the exchanges between the nodes to a budget for the time in which no node is writable. */
class SwitchoverRoundsTest {
  private final Cluster cluster = SceneKit.usual(1);
  private final List<Message> sent = new ArrayList<>();

  @Test
  void theOutageHasThreeCommitsAndFewMessages() {
    cluster.ask(new Command.Switchover(Optional.of(SceneKit.B), false, "test"));
    SceneKit.step(
        cluster, SceneKit.seconds(10), () -> !cluster.world().server(SceneKit.A).isAnythingLeft());
    int before = cluster.events().size();
    cluster.world().mail().keep(this::note);

    SceneKit.step(cluster, SceneKit.seconds(10), () -> cluster.isServing(SceneKit.B));

    assertThat(cluster.events().size() - before).as("commits").isBetween(1, 3);
    assertThat(sent).as("messages other than heartbeats").hasSizeBetween(1, 52);
  }

  private boolean note(Envelope envelope) {
    Message message = envelope.message();
    if (!envelope.from().equals(envelope.to())
        && !(message instanceof Message.Beat || message instanceof Message.BeatReply)) {
      sent.add(message);
    }
    return false;
  }
}
