package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.Term;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.Mail;

/**
 * L2: an old leader's request to store an entry (Accept) reaches a voter that has already made its
 * promise to a new leader, but has no entry from the new leader yet. If the voter acknowledged the
 * request, the committed history would fork (I4).
 */
public final class LateAccept implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(1);
    Mail mail = cluster.world().mail();
    mail.keep(envelope -> envelope.message() instanceof Message.Accept);
    cluster.ask(new Command.Pause("test")).cut(SceneKit.W, SceneKit.A).cut(SceneKit.W, SceneKit.B);
    Term old = promised(cluster);

    SceneKit.step(cluster, SceneKit.seconds(5), () -> promised(cluster).isAbove(old));
    mail.deliver(envelope ->
        SceneKit.is(envelope, Message.Accept.class, SceneKit.W)
            && envelope.to().equals(SceneKit.B));
    cluster.runFor(SceneKit.millis(20));

    mail.deliver(envelope -> !envelope.from().equals(SceneKit.W));
    mail.pass();
    cluster.heal().settle();
  }

  private static Term promised(Cluster cluster) {
    return cluster.node(SceneKit.B).disk().recovered().promised();
  }
}
