package dev.regent.simulation.mutants.scene.holder;

import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.Mail;

/**
 * L5: an outdated instruction arrives late, at a restarted daemon that has not received any other
 * yet (traces T4, T24).
 */
public final class DelayedInstruction implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(42);
    Mail mail = cluster.world().mail();
    mail.keep(DelayedInstruction::isForTheFirst);
    cluster.runFor(SceneKit.seconds(1)).world().mail().pass();
    Envelope old = mail.kept().getFirst();
    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(3)).powerOn(SceneKit.B).settle();

    mail.keep(DelayedInstruction::isForTheFirst);
    cluster.killDaemon(SceneKit.A).startDaemon(SceneKit.A).runFor(SceneKit.millis(300));
    mail.deliver(old::equals);
    cluster.runFor(SceneKit.millis(200));

    mail.pass();
    cluster.settle();
  }

  private static boolean isForTheFirst(Envelope envelope) {
    return envelope.message() instanceof Instruction && envelope.to().equals(SceneKit.A);
  }
}
