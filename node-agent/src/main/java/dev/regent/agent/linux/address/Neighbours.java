package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Optional;

/** Probes the other machines of a local network for an address, and announces it to them. */
interface Neighbours {
  int HARDWARE_BYTES = 6;

  /**
   * Returns the implementation for an address on a device, or nothing if the device has no
   * neighbors, as with loopback devices and tunnels.
   *
   * @throws IOException if the device cannot be inspected
   */
  static Optional<Neighbours> of(NetworkInterface device, InetAddress address) throws IOException {
    byte[] hardware = device.getHardwareAddress();
    if (device.isLoopback() || hardware == null || hardware.length != HARDWARE_BYTES) {
      return Optional.empty();
    }
    byte[] bytes = address.getAddress();
    return Optional.of(
        bytes.length == Integer.BYTES
            ? new Arp(device.getIndex(), hardware, bytes)
            : new NeighbourDiscovery(device.getIndex(), hardware, bytes));
  }

  /** Opens a socket for probes and their answers. The caller must close it. */
  RawSocket open() throws IOException;

  /** Sends a probe for the address, without a source address. */
  void ask(RawSocket socket) throws IOException;

  /**
   * Returns the sender's hardware address, if the received packet shows that another machine has
   * the probed IP address. If the packet does not state a hardware address, the result is the text
   * "another machine".
   */
  Optional<String> owner(byte[] heard, int length);

  /** Announces to all neighbors that this machine now has the address. */
  void announce() throws IOException;
}
