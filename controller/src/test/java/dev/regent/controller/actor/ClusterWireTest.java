package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Connects two simulated nodes in one JVM over real sockets. */
class ClusterWireTest {
  private static final long PATIENCE_SECONDS = 60;
  private static final long AGAIN_MILLIS = 200;

  private final ClusterSettings cluster = Clusters.three();
  private final BlockingQueue<Envelope> arrived = new LinkedBlockingQueue<>();

  @Test
  void aMessageArrivesAtTheOtherNode() throws InterruptedException {
    Envelope envelope =
        new Envelope(
            Clusters.ORDERS,
            Optional.empty(),
            Clusters.A,
            Clusters.B,
            new Message.PreVote(Term.ZERO, Revision.NONE));
    try (ClusterWire a = open(Clusters.A);
        ClusterWire _ = open(Clusters.B)) {
      assertThat(exchanged(a, envelope)).contains(envelope);
    }
  }

  /** Resends the message, because anything sent before the nodes are connected is lost. */
  private Optional<Envelope> exchanged(ClusterWire from, Envelope envelope)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (System.nanoTime() < end) {
      from.router().send(envelope);
      Optional<Envelope> one =
          Optional.ofNullable(arrived.poll(AGAIN_MILLIS, TimeUnit.MILLISECONDS));
      if (one.isPresent()) {
        return one;
      }
    }
    return Optional.empty();
  }

  private ClusterWire open(NodeId self) {
    return ClusterWire.open(
        new ClusterWire.Part(cluster, self, () -> false, arrived::add, reachable -> {}));
  }
}
