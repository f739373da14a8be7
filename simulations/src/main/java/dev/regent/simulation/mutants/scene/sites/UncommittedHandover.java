package dev.regent.simulation.mutants.scene.sites;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Sites;
import dev.regent.simulation.world.Mail;
import java.util.Optional;

/**
 * X2: a data node leads the first site's ledger and proposes the entry that hands the primary role
 * over to the second site, but no other voter accepts it. The first site then continues without
 * that entry.
 */
public final class UncommittedHandover implements Directed {
  @Override
  public void play() {
    Cluster first = SceneKit.usual(74);
    Sites sites = Sites.around(first);
    Cluster second = sites.second();
    Mail mail = first.world().mail();
    mail.keep(envelope -> SceneKit.is(envelope, Message.PreVote.class, A));
    first
        .powerOff(W)
        .until(
            "b leads",
            seconds(60),
            () -> first.world().leader().equals(Optional.of(first.node(B))));
    first.runFor(seconds(3));
    mail.keep(envelope ->
        envelope.message() instanceof Message.Accept accept
            && accept.entry().event() instanceof LedgerEvent.SiteChanged);
    sites.moveTo(second);
    first.until(
        "b proposes the handover", seconds(10), () -> mail.kept().getLast().from().equals(B));
    first.isolate(B).powerOff(A).powerOn(A).powerOn(W).expectPrimary(A, seconds(40));
    mail.pass();
    sites.settleAt(first.heal());
  }
}
