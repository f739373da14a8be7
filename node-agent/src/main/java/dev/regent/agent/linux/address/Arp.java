package dev.regent.agent.linux.address;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Uses ARP to find out whether another machine has an IPv4 address, and to announce that this
 * machine has it.
 *
 * <p>See RFC 826 and RFC 5227. A probe has no sender address, and an announcement has the same
 * address as sender and target.
 */
final class Arp implements Neighbours {
  private static final int PACKET_BYTES = 28;
  private static final int SENDER_HARDWARE = 8;
  private static final int SENDER = 14;
  private static final short REQUEST = 1;
  private static final short REPLY = 2;
  private static final byte[] NOBODY = new byte[Integer.BYTES];

  private final int device;
  private final byte[] hardware;
  private final byte[] address;

  Arp(int device, byte[] hardware, byte[] address) {
    this.device = device;
    this.hardware = hardware.clone();
    this.address = address.clone();
  }

  @Override
  public RawSocket open() throws IOException {
    return RawSocket.open(device, RawSocket.ARP);
  }

  @Override
  public void ask(RawSocket socket) throws IOException {
    socket.send(packet(REQUEST, NOBODY), RawSocket.everybody());
  }

  /**
   * Any ARP packet that has this IP address as its sender, but another machine's hardware address,
   * shows that the other machine has the IP address.
   */
  @Override
  public Optional<String> owner(byte[] heard, int length) {
    boolean other =
        length >= PACKET_BYTES
            && Arrays.equals(heard, SENDER, SENDER + address.length, address, 0, address.length)
            && !Arrays.equals(
                heard,
                SENDER_HARDWARE,
                SENDER_HARDWARE + HARDWARE_BYTES,
                hardware,
                0,
                HARDWARE_BYTES);
    return other
        ? Optional.of(
            HexFormat.ofDelimiter(":")
                .formatHex(heard, SENDER_HARDWARE, SENDER_HARDWARE + HARDWARE_BYTES))
        : Optional.empty();
  }

  /** Sends a gratuitous request and a reply, because some neighbors learn from only one of them. */
  @Override
  public void announce() throws IOException {
    try (RawSocket socket = open()) {
      socket.send(packet(REQUEST, address), RawSocket.everybody());
      socket.send(packet(REPLY, address), RawSocket.everybody());
    }
  }

  private byte[] packet(short operation, byte[] sender) {
    ByteBuffer packet = ByteBuffer.allocate(PACKET_BYTES);
    packet.putShort((short) 1).putShort((short) 0x0800);
    packet.put((byte) HARDWARE_BYTES).put((byte) address.length).putShort(operation);
    return packet.put(hardware).put(sender).put(new byte[HARDWARE_BYTES]).put(address).array();
  }
}
