package dev.regent.simulation.mutants.scene.lease;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.protocol.Round;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * V4: the message with which a former holder released its lease reaches a voter late, after that
 * voter has granted the lease to the next holder. The voter must keep the new lease grant.
 */
public final class LateRelease implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(38);
    Token former = cluster.state().phase().leasable().orElseThrow();
    Session holder = cluster.state().phase().lastHolder().orElseThrow();
    cluster.ask(new Command.Switchover(Optional.of(SceneKit.B), false, "test"));
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(3)).settle();

    SceneKit.arrives(
        cluster, SceneKit.A, SceneKit.W, new Message.Release(former, holder, new Round(1)));

    LeaseSlot slot = cluster.node(SceneKit.W).voter().orElseThrow().state().orElseThrow().slot();
    SceneKit.require(slot instanceof LeaseSlot.Held, "the slot is still taken");
    cluster.settle();
  }
}
