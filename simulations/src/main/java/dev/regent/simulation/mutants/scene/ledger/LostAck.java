package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L6: the voters store an entry, but all their acknowledgments are lost. Their replies to
 * heartbeats do say that they have the entry. The leader must still repeat its request to store it
 * (Accept) with the next heartbeats. Otherwise the entry would never be committed, and the leader
 * would have to step down.
 */
public final class LostAck implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(5);
    long elections = cluster.count(LedgerEvent.LeaderElected.class);
    cluster.world().mail().keep(LostAck::isAck);

    cluster.ask(new Command.Pause("test")).runFor(SceneKit.millis(640)).world().mail().pass();

    cluster.until(
        "paused", SceneKit.seconds(2), () -> cluster.state().phase() instanceof Phase.Paused);
    cluster.runFor(SceneKit.seconds(1));
    SceneKit.require(
        cluster.count(LedgerEvent.LeaderElected.class) == elections, "the leader is the same");
    cluster.ask(new Command.Resume("test")).runFor(SceneKit.seconds(1)).settle();
  }

  private static boolean isAck(Envelope envelope) {
    return envelope.message() instanceof Message.Accepted && !envelope.from().equals(SceneKit.W);
  }
}
