package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.WitnessWal;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * N8, N11: after a resume, the witness joins S with a new WAL store. After another node's
 * promotion, S is empty, so the witness has to join again.
 */
public final class NewHistory implements Directed {
  @Override
  public void play() {
    Cluster cluster = WitnessKit.standingIn(WitnessKit.keeping(9, ProtectionMode.AVAILABILITY));
    StoreId first = cluster.node(W).store().extent().orElseThrow().id();
    cluster.ask(new Command.Pause("the scene")).runFor(seconds(8)).expectService(seconds(1));
    cluster.ask(new Command.Resume("the scene")).runFor(seconds(10));
    require(
        !cluster
            .state()
            .countedWitness()
            .flatMap(WitnessWal::store)
            .orElseThrow()
            .id()
            .equals(first),
        "S names a new store");
    cluster.powerOff(A).powerOn(B);
    SceneKit.step(cluster, seconds(30), () -> cluster.state().isLastPromoted(B));
    require(cluster.state().sync().isAlone(), "S is empty after the promotion");
  }
}
