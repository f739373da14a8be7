package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L6: the leader's request to store an entry (Accept) is lost. The leader must repeat it with the
 * next heartbeat, long before it would step down for lack of acknowledgments.
 */
public final class LostAccept implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(37);
    cluster.world().mail().keep(e -> SceneKit.is(e, Message.Accept.class, SceneKit.W));

    cluster.ask(new Command.Pause("test")).runFor(SceneKit.millis(50)).world().mail().pass();

    cluster.until(
        "paused", SceneKit.millis(700), () -> cluster.state().phase() instanceof Phase.Paused);
    cluster.runFor(SceneKit.seconds(2));
    SceneKit.require(cluster.leader().equals(SceneKit.W), "the leader is the same");
    SceneKit.require(
        cluster.events().getLast() instanceof LedgerEvent.Paused, "and decided nothing else");
    cluster.ask(new Command.Resume("test")).runFor(SceneKit.seconds(1)).settle();
  }
}
