package dev.regent.controller.actor.transport;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.SenderProof;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops an incoming message in a secured cluster if it does not prove that it comes from the node
 * that it names as its sender ({@link SenderProofs}), or if that node may not send such a message
 * ({@link SenderRules}, W4). The filter runs on the thread of the actor that receives the messages.
 */
public final class SenderFilter {
  private static final Logger LOG = LoggerFactory.getLogger(SenderFilter.class);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
  private static final String UNPROVEN = "it was not sent with that node's key";

  private final SenderProofs proofs;
  private final Supplier<ClusterSettings> cluster;
  private final Function<DatabaseName, Optional<VoterState>> voters;
  private final Supplier<MonotonicTime> clock;
  private volatile MonotonicTime quietUntil = MonotonicTime.ZERO;

  public SenderFilter(
      SenderProofs proofs,
      Supplier<ClusterSettings> cluster,
      Function<DatabaseName, Optional<VoterState>> voters,
      Supplier<MonotonicTime> clock) {
    this.proofs = proofs;
    this.cluster = cluster;
    this.voters = voters;
    this.clock = clock;
  }

  public boolean admits(Envelope envelope, Optional<SenderProof> proof) {
    Optional<String> refusal =
        proofs.isFrom(envelope.from(), proof)
            ? SenderRules.refusal(
                envelope, cluster.get(), voters.apply(envelope.database()), clock.get())
            : Optional.of(UNPROVEN);
    refusal.ifPresent(why -> log(envelope.from(), why));
    return refusal.isEmpty();
  }

  /**
   * Returns whether a list of clients is accepted from this sender. Only a data node holds a
   * virtual address, so only a data node may list the clients that are connected to it (E2).
   */
  public boolean admitsClientList(NodeId sender, Optional<SenderProof> proof) {
    if (!proofs.isFrom(sender, proof)) {
      log(sender, UNPROVEN);
      return false;
    }
    boolean isDataNode = cluster.get().isDataNode(sender);
    if (!isDataNode) {
      log(sender, "only a data node may send a list of clients");
    }
    return isDataNode;
  }

  private void log(NodeId sender, String why) {
    MonotonicTime now = clock.get();
    if (now.isAtLeast(quietUntil)) {
      quietUntil = now.plus(LOG_INTERVAL);
      LOG.warn("Dropped a message in the name of {}, because {}", sender, why);
    }
  }
}
