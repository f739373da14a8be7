package dev.regent.agent.linux.address.clients;

import dev.regent.agent.linux.address.TickleSocket;
import dev.regent.agent.linux.address.clients.core.Connections;
import dev.regent.agent.linux.address.clients.core.Takeover;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Sends one bare ACK to each client of an address's previous holder. */
final class TickleRound {
  /**
   * Each batch has a socket of its own. Packets for a neighbor that does not answer fill their
   * socket's buffer for seconds, and would otherwise block those for the other clients.
   */
  private static final int BATCH = 64;

  /**
   * The pause between batches. It keeps the burst from overflowing the queues of switches, and the
   * kernel's queue for a neighbor whose hardware address is still being resolved.
   */
  private static final Duration BETWEEN_BATCHES = Duration.ofMillis(1);

  private TickleRound() {}

  /**
   * Returns how many packets the kernel refused to send.
   *
   * @throws IOException if the address has left this machine
   */
  static int send(InetAddress address, Takeover takeover) throws IOException {
    int refused = 0;
    for (int from = 0; from < takeover.clients().size(); from += BATCH) {
      Connections batch = takeover.clients().slice(from, BATCH);
      try (TickleSocket socket = TickleSocket.from(address, takeover.sequence())) {
        for (int i = 0; i < batch.size(); i++) {
          refused += socket.send(batch.client(i), batch.clientPort(i), batch.serverPort(i)) ? 0 : 1;
        }
      }
      LockSupport.parkNanos(BETWEEN_BATCHES.toNanos());
    }
    return refused;
  }
}
