package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.Mail;
import dev.regent.simulation.world.WorldSettings;
import java.util.Optional;

/**
 * L6: to form a cluster, one node asks every voter to confirm the list of all voters' journals, in
 * a numbered attempt. Here the first attempt ends when that node dies, and another node loses its
 * journal.
 *
 * <p>A late Hello message, with which a node announces its journal, carries an outdated attempt
 * number, so the second attempt reuses the number of the first. A confirmation from the first
 * attempt then arrives during the second. It must not count, because it confirms another list
 * (trace T23).
 */
public final class LateConfirmation implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.of(WorldSettings.usual(32));
    Mail mail = cluster.world().mail();
    mail.keep(envelope -> isConfirmation(envelope) || isAskedOfItself(envelope));
    SceneKit.step(
        cluster, SceneKit.seconds(5), () -> mail.kept().stream().anyMatch(this::isConfirmation));
    cluster.powerOff(SceneKit.W).loseJournal(SceneKit.B).powerOn(SceneKit.B);

    mail.keep(envelope -> isConfirmation(envelope) || isHello(envelope));
    cluster.powerOn(SceneKit.W).runFor(SceneKit.millis(20));
    SceneKit.arrives(cluster, SceneKit.A, SceneKit.W, hello(cluster));
    cluster.runFor(SceneKit.seconds(1));
    mail.deliver(this::isConfirmation);
    cluster.runFor(SceneKit.millis(200));

    mail.pass();
    cluster.settle();
  }

  private static Message.Hello hello(Cluster cluster) {
    Incarnation journal = cluster.node(SceneKit.A).disk().recovered().incarnation().orElseThrow();
    return new Message.Hello(
        journal, 0, "settings", "machine-a", Optional.empty(), Optional.empty());
  }

  private boolean isConfirmation(Envelope envelope) {
    return SceneKit.is(envelope, Message.VectorConfirmed.class, SceneKit.A);
  }

  private static boolean isHello(Envelope envelope) {
    return SceneKit.is(envelope, Message.Hello.class, SceneKit.A);
  }

  private static boolean isAskedOfItself(Envelope envelope) {
    return SceneKit.is(envelope, Message.ConfirmVector.class, SceneKit.W)
        && envelope.to().equals(SceneKit.W);
  }
}
