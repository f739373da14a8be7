package dev.regent.agent.linux.address;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Implements {@link Neighbours} for IPv6. The kernel's own duplicate address detection takes a
 * second, during which the address cannot be used.
 *
 * <p>See RFC 4861 for neighbor solicitations and advertisements, and RFC 4862, section 5.4, for
 * duplicate address detection.
 */
final class NeighbourDiscovery implements Neighbours {
  private static final int IP_BYTES = 40;
  private static final int ADDRESS_BYTES = 16;
  private static final int NEXT_HEADER = 6;
  private static final byte ICMP = 58;

  /** Receivers drop packets with a lower hop limit, because those have passed a router. */
  private static final byte HOPS = (byte) 255;

  private static final byte SOLICITATION = (byte) 135;
  private static final byte ADVERTISEMENT = (byte) 136;
  private static final int TARGET = IP_BYTES + 8;
  private static final int OPTION = TARGET + ADDRESS_BYTES;
  private static final int OVERRIDE = 0x2000_0000;
  private static final byte HARDWARE_OPTION = 2;

  private static final byte[] NOBODY = new byte[ADDRESS_BYTES];
  private static final byte[] ALL_NODES = HexFormat.of().parseHex("ff02" + "0".repeat(27) + "1");

  private final int device;
  private final byte[] hardware;
  private final byte[] address;

  NeighbourDiscovery(int device, byte[] hardware, byte[] address) {
    this.device = device;
    this.hardware = hardware.clone();
    this.address = address.clone();
  }

  @Override
  public RawSocket open() throws IOException {
    return RawSocket.open(device, RawSocket.IPV6);
  }

  @Override
  public void ask(RawSocket socket) throws IOException {
    byte[] group = HexFormat.of().parseHex("ff02" + "0".repeat(18) + "01ff000000");
    System.arraycopy(address, ADDRESS_BYTES - 3, group, ADDRESS_BYTES - 3, 3);
    send(socket, NOBODY, group, message(SOLICITATION, 0, new byte[0]));
  }

  @Override
  public Optional<String> owner(byte[] heard, int length) {
    boolean about =
        length >= OPTION
            && heard[NEXT_HEADER] == ICMP
            && heard[IP_BYTES] == ADVERTISEMENT
            && Arrays.equals(heard, TARGET, OPTION, address, 0, ADDRESS_BYTES);
    if (!about) {
      return Optional.empty();
    }
    int said = OPTION + 2;
    return Optional.of(
        length >= said + HARDWARE_BYTES
            ? HexFormat.ofDelimiter(":").formatHex(heard, said, said + HARDWARE_BYTES)
            : "another machine");
  }

  @Override
  public void announce() throws IOException {
    byte[] option = ByteBuffer.allocate(8).put(HARDWARE_OPTION).put((byte) 1).put(hardware).array();
    try (RawSocket socket = open()) {
      send(socket, address, ALL_NODES, message(ADVERTISEMENT, OVERRIDE, option));
    }
  }

  private byte[] message(byte type, int flags, byte[] option) {
    ByteBuffer message = ByteBuffer.allocate(OPTION - IP_BYTES + option.length);
    message.put(type).put((byte) 0).putShort((short) 0).putInt(flags);
    return message.put(address).put(option).array();
  }

  private static void send(RawSocket socket, byte[] from, byte[] group, byte[] message)
      throws IOException {
    ByteBuffer packet = ByteBuffer.allocate(IP_BYTES + message.length);
    packet.putInt(6 << 28).putShort((short) message.length).put(ICMP).put(HOPS);
    packet.put(from).put(group).put(message);
    packet.putShort(
        IP_BYTES + 2,
        InternetChecksum.of(
            packet, IP_BYTES - 2 * ADDRESS_BYTES, packet.limit(), ICMP + message.length));
    byte[] hardware = new byte[] {0x33, 0x33, group[12], group[13], group[14], group[15]};
    socket.send(packet.array(), hardware);
  }
}
