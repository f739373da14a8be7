package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Refuses connections to an address that this machine has just given up. Clients keep sending to
 * this machine until the next holder has announced itself. The kernel would silently drop their
 * connection attempts, and the clients would retry only after a second, however soon the next
 * primary is ready.
 *
 * <p>This class answers no ARP or neighbor solicitation, so it attracts no traffic (P1).
 */
final class ConnectionRefuser {
  private static final long POLL_NANOS = 3_000_000L;

  private final RawSocket socket;
  private final byte[] hardware;
  private final byte[] own;

  private ConnectionRefuser(NetworkInterface device, InetAddress address) throws IOException {
    this.hardware = device.getHardwareAddress();
    this.own = address.getAddress();
    this.socket =
        RawSocket.forFrames(
            device.getIndex(), own.length == Integer.BYTES ? RawSocket.IPV4 : RawSocket.IPV6);
  }

  /** Starts to collect connection attempts, unless the device is not an Ethernet device. */
  static Optional<ConnectionRefuser> open(NetworkInterface device, InetAddress address)
      throws IOException {
    return Neighbours.of(device, address).isEmpty()
        ? Optional.empty()
        : Optional.of(new ConnectionRefuser(device, address));
  }

  /**
   * Answers each connection attempt with a TCP reset for as long as the condition holds, and then
   * closes the socket.
   */
  void run(BooleanSupplier isWanted) throws IOException {
    byte[] buffer = new byte[ResetFrame.HEADER_BYTES];
    try (socket) {
      do {
        int length = Math.max(0, socket.receive(buffer));
        Optional<byte[]> reset = ResetFrame.answering(Arrays.copyOf(buffer, length), hardware, own);
        if (reset.isPresent() && isWanted.getAsBoolean()) {
          socket.send(reset.get(), Arrays.copyOf(reset.get(), hardware.length));
        } else if (length == 0) {
          LockSupport.parkNanos(POLL_NANOS);
        }
      } while (isWanted.getAsBoolean());
    }
  }
}
