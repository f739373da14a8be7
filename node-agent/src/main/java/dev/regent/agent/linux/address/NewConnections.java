package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;

/**
 * Captures the SYN of each new TCP connection to an address. The kernel filters the packets, so
 * other traffic wakes no thread. If SYNs arrive faster than they are read, the kernel drops its
 * copies of them, which does not affect the connections.
 */
public final class NewConnections implements AutoCloseable {
  private static final int HEADER_BYTES = 128;
  private static final int IPV6_HEADER_BYTES = 40;
  private static final int TCP = 6;
  private static final int TCP_FLAGS = 13;
  private static final int SYN = 0x02;
  private static final int SYN_RST_ACK = 0x16;

  // Instructions of classic BPF; see the kernel's Documentation/networking/filter.rst.
  private static final int LOAD_WORD = 0x20;
  private static final int LOAD_BYTE = 0x30;
  private static final int LOAD_BYTE_AFTER_X = 0x50;
  private static final int SET_X = 0x01;
  private static final int SET_X_TO_IPV4_HEADER_LENGTH = 0xb1;
  private static final int AND = 0x54;
  private static final int SKIP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;

  /** The offset from which BPF loads the packet's type. Zero means that it is for this machine. */
  private static final int PACKET_TYPE = -0x1000 + 4;

  private final RawSocket socket;
  private final int addressBytes;
  private final byte[] buffer = new byte[HEADER_BYTES];

  /** Starts to collect new connections, which requires CAP_NET_RAW. */
  public NewConnections(InetAddress address) throws IOException {
    this.addressBytes = address.getAddress().length;
    this.socket =
        RawSocket.filtered(
            addressBytes == Integer.BYTES ? RawSocket.IPV4 : RawSocket.IPV6,
            program(address.getAddress()));
  }

  /** Waits until there is a new connection or the limit has passed. */
  public void await(Duration limit) {
    socket.await(limit);
  }

  /** Visits at most {@code most} of the connections that have arrived. It does not wait. */
  public void take(int most, ConnectionTable.Visitor visitor) {
    ByteBuffer packet = ByteBuffer.wrap(buffer);
    boolean isIpv4 = addressBytes == Integer.BYTES;
    int source = isIpv4 ? 12 : 8;
    for (int taken = 0; taken < most && socket.receive(buffer) > 0; taken++) {
      int tcp = isIpv4 ? (buffer[0] & 0xf) * Integer.BYTES : IPV6_HEADER_BYTES;
      visitor.visit(
          Arrays.copyOfRange(buffer, source, source + addressBytes),
          packet.getChar(tcp),
          packet.getChar(tcp + Character.BYTES));
    }
  }

  @Override
  public void close() {
    socket.close();
  }

  private static byte[] program(byte[] address) {
    boolean isIpv4 = address.length == Integer.BYTES;
    ByteBuffer code = ByteBuffer.allocate(32 * Long.BYTES).order(ByteOrder.nativeOrder());
    int destination = isIpv4 ? 16 : 24;
    for (int at = 0; at < address.length; at += Integer.BYTES) {
      require(put(code, LOAD_WORD, destination + at), ByteBuffer.wrap(address).getInt(at));
    }
    require(put(code, LOAD_BYTE, isIpv4 ? 9 : 6), TCP);
    if (isIpv4) {
      // Only the first fragment has a TCP header.
      require(put(put(code, LOAD_WORD, 4), AND, 0x1fff), 0);
      put(code, SET_X_TO_IPV4_HEADER_LENGTH, 0);
    } else {
      put(code, SET_X, IPV6_HEADER_BYTES);
    }
    require(put(put(code, LOAD_BYTE_AFTER_X, TCP_FLAGS), AND, SYN_RST_ACK), SYN);
    require(put(code, LOAD_WORD, PACKET_TYPE), 0);
    put(code, RETURN, HEADER_BYTES);
    return Arrays.copyOf(code.array(), code.position());
  }

  /** Rejects the packet unless the value that was just loaded is the expected one. */
  private static void require(ByteBuffer code, int expected) {
    code.putShort((short) SKIP_IF_EQUAL).put((byte) 1).put((byte) 0).putInt(expected);
    put(code, RETURN, 0);
  }

  private static ByteBuffer put(ByteBuffer code, int instruction, int operand) {
    return code.putShort((short) instruction).putShort((short) 0).putInt(operand);
  }
}
