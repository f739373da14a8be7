package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * R2, V3: the primary's machine returns without its journal, and its token is revoked before the
 * node learns that it is a voter again. Two lease grants are still valid: the witness's, and the
 * one that the node made before it lost its journal. The standby's grant has expired, because the
 * last requests did not reach it.
 *
 * <p>If the returned node counted as having no lease grant, it would form a majority with the
 * standby, and the leader would end its wait for the old lease too early.
 */
public final class NamedLearner implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(70);
    cluster.world().mail().keep(NamedLearner::isRequestToTheStandby);
    cluster.runFor(SceneKit.millis(2_500));
    cluster.world().mail().keep(sent -> isOfTheAgent(sent) || isBeatToTheLearner(sent));
    cluster.loseJournal(SceneKit.A).powerOn(SceneKit.A);
    cluster.until(
        "a revocation",
        SceneKit.seconds(5),
        () -> cluster.count(LedgerEvent.PrimaryRevoked.class) > 0);
    SceneKit.require(
        cluster.count(LedgerEvent.VoterReplaced.class) > 0, "the successor is named before");

    cluster.runFor(SceneKit.millis(20));
    Revision revocation = cluster.node(SceneKit.A).disk().recovered().acceptedRevision();
    cluster.world().mail().deliver(sent -> isBeatBefore(sent, revocation));

    cluster.runFor(SceneKit.seconds(3)).world().mail().pass();
    cluster.settle();
  }

  private static boolean isRequestToTheStandby(Envelope envelope) {
    return SceneKit.is(envelope, Message.LeaseRequest.class, SceneKit.A)
        && envelope.to().equals(SceneKit.B);
  }

  /**
   * Matches the messages from the agent on node a that the scene holds back. Holding them back
   * makes it look as if that agent started later than the node's voter.
   */
  private static boolean isOfTheAgent(Envelope envelope) {
    return SceneKit.is(envelope, Message.Report.class, SceneKit.A)
        || SceneKit.is(envelope, Message.Release.class, SceneKit.A)
        || isRequestToTheStandby(envelope);
  }

  private static boolean isBeatBefore(Envelope envelope, Revision revocation) {
    return isBeatToTheLearner(envelope)
        && envelope.message() instanceof Message.Beat beat
        && beat.committed().compareTo(revocation) < 0;
  }

  private static boolean isBeatToTheLearner(Envelope envelope) {
    return SceneKit.is(envelope, Message.Beat.class, SceneKit.W)
        && envelope.to().equals(SceneKit.A);
  }
}
