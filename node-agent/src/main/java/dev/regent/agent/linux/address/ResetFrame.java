package dev.regent.agent.linux.address;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Builds the Ethernet frame with which a closed TCP port answers a connection attempt (RFC 9293).
 */
final class ResetFrame {
  /** Enough of a frame for all headers. */
  static final int HEADER_BYTES = 128;

  private static final int MAC = Neighbours.HARDWARE_BYTES;
  private static final int IP = 2 * MAC + 2;
  private static final int IPV4_BYTES = 20;
  private static final int IPV6_BYTES = 40;
  private static final int TCP_BYTES = 20;
  private static final byte TCP = 6;
  private static final byte HOPS = 64;
  private static final int SYN = 0x02;
  private static final int RST_ACK = 0x14;

  private ResetFrame() {}

  /**
   * Returns the answer if the frame is a SYN that was sent to this hardware address and this IP
   * address.
   */
  static Optional<byte[]> answering(byte[] frame, byte[] hardware, byte[] address) {
    boolean isIpv4 = address.length == Integer.BYTES;
    int tcp = IP + (isIpv4 ? IPV4_BYTES : IPV6_BYTES);
    int destination = tcp - address.length;
    ByteBuffer in = ByteBuffer.wrap(frame);
    if (frame.length < tcp + TCP_BYTES
        || !Arrays.equals(frame, 0, MAC, hardware, 0, MAC)
        || !Arrays.equals(frame, destination, tcp, address, 0, address.length)
        || !isPlainTcp(in, isIpv4)
        || (frame[tcp + 13] & (SYN | RST_ACK)) != SYN) {
      return Optional.empty();
    }
    ByteBuffer out = ByteBuffer.allocate(tcp + TCP_BYTES);
    out.put(frame, MAC, MAC).put(hardware).putShort(in.getShort(2 * MAC));
    if (isIpv4) {
      out.putInt(0x4500_0000 | (IPV4_BYTES + TCP_BYTES))
          .putInt(0x4000)
          .put(HOPS)
          .put(TCP)
          .putShort((short) 0);
    } else {
      out.putInt(0x6000_0000).putShort((short) TCP_BYTES).put(TCP).put(HOPS);
    }
    int source = out.position();
    out.put(address).put(frame, source, address.length);
    out.putShort(in.getShort(tcp + 2)).putShort(in.getShort(tcp));
    out.putInt(0).putInt(in.getInt(tcp + 4) + 1).putShort((short) (0x5000 | RST_ACK));
    out.putShort(tcp + 16, InternetChecksum.of(out, source, out.limit(), TCP + TCP_BYTES));
    if (isIpv4) {
      out.putShort(IP + 10, InternetChecksum.of(out, IP, tcp, 0));
    }
    return Optional.of(out.array());
  }

  /**
   * Returns whether the frame holds TCP without IP options, extension headers or fragmentation.
   * Clients use none of these in a SYN.
   */
  private static boolean isPlainTcp(ByteBuffer frame, boolean isIpv4) {
    return isIpv4
        ? frame.get(IP) == 0x45
            && (frame.getShort(IP + 6) & 0x3fff) == 0
            && frame.get(IP + 9) == TCP
        : frame.get(IP + 6) == TCP;
  }
}
