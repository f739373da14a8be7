package dev.regent.agent.linux.address.clients;

import dev.regent.agent.linux.address.TickleSocket;
import dev.regent.agent.linux.address.clients.core.Connections;
import dev.regent.agent.linux.address.clients.core.Takeover;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends bare TCP ACKs to each client of an address's previous holder. The client's answer makes
 * this machine's kernel reset the connection, so the client reconnects at once; see {@link
 * TickleSocket}.
 */
final class TickleRound {
  /**
   * The number of connections that share a socket. Packets for a client whose hardware address
   * cannot be resolved stay in their socket's buffer for seconds, so with a single socket they
   * would block the packets for all other clients.
   */
  private static final int BATCH = 32;

  /**
   * The pause between batches. It keeps the burst from overflowing the queues of switches, and the
   * kernel's queue for a neighbor whose hardware address is still being resolved.
   */
  private static final Duration BETWEEN_BATCHES = Duration.ofMillis(1);

  private TickleRound() {}

  /**
   * Returns for how many connections the kernel refused to send.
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
