package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.Mail;

/**
 * V5: the holder renews its lease in rounds, each of which sends one request to every voter. An ack
 * of an earlier round arrives late, during a round whose requests reach no other node. The holder
 * must not count that ack for the current round (trace T19).
 */
public final class OldRound implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(39);
    Mail mail = cluster.world().mail();
    mail.keep(envelope -> envelope.message() instanceof Message.LeaseAck);
    cluster.runFor(SceneKit.millis(800));
    mail.keep(envelope -> envelope.message() instanceof Message.LeaseAck || asksOthers(envelope));
    cluster.runFor(SceneKit.millis(800));
    Envelope own = last(mail);

    mail.deliver(envelope -> SceneKit.is(envelope, Message.LeaseAck.class, SceneKit.W));
    mail.deliver(own::equals);

    mail.pass();
    cluster.runFor(SceneKit.seconds(1)).settle();
  }

  private static boolean asksOthers(Envelope envelope) {
    return envelope.message() instanceof Message.LeaseRequest
        && !envelope.to().equals(envelope.from());
  }

  private static Envelope last(Mail mail) {
    return mail.kept().stream()
        .filter(envelope -> SceneKit.is(envelope, Message.LeaseAck.class, SceneKit.A))
        .reduce((one, later) -> later)
        .orElseThrow();
  }
}
