package dev.regent.simulation.mutants.scene.voters;

import dev.regent.controller.ledger.Genesis;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;

/**
 * L6: to form a cluster, every voter confirms a list of all voters with the incarnations of their
 * journals, and then receives the ledger's first entry, the genesis. Here a voter first receives a
 * genesis with other incarnations than it has confirmed, and must refuse it.
 */
public final class ForeignGenesis implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.of(WorldSettings.usual(33));
    cluster.world().mail().keep(envelope -> envelope.message() instanceof Message.Form);
    SceneKit.step(
        cluster,
        SceneKit.seconds(5),
        () -> cluster.node(SceneKit.A).disk().recovered().confirmed().isPresent());
    List<Voter> vector = cluster.node(SceneKit.A).disk().recovered().confirmed().get().vector();
    List<Voter> other =
        vector.stream()
            .map(voter -> new Voter(voter.node(), new Incarnation(7), voter.machine()))
            .toList();

    Entry genesis =
        Genesis.of(other, "settings", cluster.world().settings().mode(), cluster.thanLease());
    SceneKit.arrives(cluster, SceneKit.W, SceneKit.A, new Message.Form(1, genesis));

    cluster.runFor(SceneKit.millis(50)).world().mail().pass();
    cluster.settle();
  }
}
