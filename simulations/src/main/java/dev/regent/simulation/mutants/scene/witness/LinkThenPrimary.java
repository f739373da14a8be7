package dev.regent.simulation.mutants.scene.witness;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Token;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.List;

/**
 * N3, N4, N8: the link between the data nodes fails, so the witness w joins the standby b in S. The
 * primary then freezes. Before b is granted the primary role, the witness must refuse any further
 * WAL from the old primary.
 */
public final class LinkThenPrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster =
        WitnessKit.keeping(3, ProtectionMode.PROTECTION).cutBoth(A, B).runFor(millis(1500));
    Token old = cluster.state().phase().leasable().orElseThrow();
    require(cluster.state().sync().members().equals(List.of(B, W)), "b or w confirms");
    cluster.freeze(A);
    SceneKit.step(cluster, seconds(20), () -> cluster.state().phase() instanceof Phase.Granted);
    require(cluster.node(W).store().isSealedAgainst(old), "the store is sealed before the grant");
    cluster.expectPrimary(B, seconds(10)).expectService(seconds(5));
    cluster.node(W).store().lose();
    require(cluster.node(W).store().open(old).isEmpty(), "a new store refuses the old token too");
    cluster.wake(A).heal().settle();
  }
}
