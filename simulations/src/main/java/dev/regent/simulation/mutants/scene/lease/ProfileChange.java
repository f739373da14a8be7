package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.ProfileName;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.ProfileOrder;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * V8: the timing profile changes while a lease is valid, and the primary is cut off right
 * afterward. No voter may grant the next token while the old holder still relies on that voter's
 * lease grant.
 */
public final class ProfileChange implements Directed {

  @Override
  public void play() {
    failOver(shortened(relaxed(45)));
    failOver(restartVoters(shortened(relaxed(46))));
    holderHasNotHeard();
    voterHasNotHeard();
  }

  private static void holderHasNotHeard() {
    Cluster cluster = relaxed(47);
    cluster.world().mail().keep(mail -> mail.message() instanceof Instruction);
    set(cluster, ProfileName.FAST).runFor(SceneKit.seconds(3));
    cluster.isolate(SceneKit.A).world().mail().pass();
    failOver(cluster);
  }

  /**
   * Plays the case in which the renewals reach only the voters on a and b, and b has not stored the
   * ledger entry that sets the profile with the longer lease.
   */
  private static void voterHasNotHeard() {
    Cluster cluster = SceneKit.usual(48);
    cluster
        .world()
        .mail()
        .keep(mail ->
            (mail.message() instanceof Message.Accept && mail.to().equals(SceneKit.B))
                || RestartedVoter.isOfTheOldHolder(mail));
    set(cluster, ProfileName.RELAXED).runFor(SceneKit.millis(300));
    cluster.isolate(SceneKit.A).killDaemon(SceneKit.B).startDaemon(SceneKit.B);
    cluster.world().mail().pass();
    failOver(cluster);
  }

  private static Cluster relaxed(long seed) {
    return set(SceneKit.usual(seed), ProfileName.RELAXED).runFor(SceneKit.seconds(2));
  }

  private static Cluster shortened(Cluster cluster) {
    return set(cluster, ProfileName.FAST).runFor(SceneKit.millis(300)).isolate(SceneKit.A);
  }

  private static Cluster restartVoters(Cluster cluster) {
    cluster.killDaemon(SceneKit.W).startDaemon(SceneKit.W);
    return cluster.killDaemon(SceneKit.B).startDaemon(SceneKit.B);
  }

  private static Cluster set(Cluster cluster, ProfileName name) {
    cluster.ask(new Command.SetProfile(name, "test"));
    return cluster.until(
        "the profile is set",
        SceneKit.seconds(1),
        () -> cluster.state().profile().map(ProfileOrder::name).equals(Optional.of(name)));
  }

  private static void failOver(Cluster cluster) {
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(20)).heal().settle();
  }
}
