package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Sends bare TCP ACKs, known as tickle ACKs, from a local address to its clients (E2). A client's
 * kernel answers such an ACK with the connection's true sequence numbers. If this machine does not
 * have the connection, its kernel replies with a reset that the client accepts. If it does, nothing
 * happens.
 *
 * <p>The kernel routes the packets, and refuses to bind an address that is not on this machine
 * (P1). No method blocks.
 */
public final class TickleSocket implements AutoCloseable {
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOCK_RAW_NONBLOCK = 3 | 0x800;
  private static final int TCP = 6;
  private static final int TCP_BYTES = 20;
  private static final int CHECKSUM = 16;
  private static final short ACK_WITHOUT_OPTIONS = 0x5010;
  private static final short WINDOW = 1024;

  private final KernelSocket socket;
  private final byte[] own;
  private final int sequence;

  private TickleSocket(KernelSocket socket, byte[] own, int sequence) {
    this.socket = socket;
    this.own = own;
    this.sequence = sequence;
  }

  /** Fails if this process may not open raw sockets. The address need not be on this machine. */
  public static void check(InetAddress address) throws IOException {
    unbound(address.getAddress()).close();
  }

  /** Opens a socket whose packets have this sequence number. */
  public static TickleSocket from(InetAddress address, int sequence) throws IOException {
    byte[] own = address.getAddress();
    KernelSocket socket = unbound(own);
    try {
      socket.bind(socketAddress(own));
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
    return new TickleSocket(socket, own, sequence);
  }

  /**
   * Sends two ACKs, and returns false if they were refused, as when there is no route to the
   * client. Connection tracking, as NAT uses it, passes an ACK only if its acknowledgment number
   * lies in the past. That is true for one of two numbers that are 2^31 apart.
   */
  public boolean send(byte[] client, int clientPort, int serverPort) {
    return send(client, clientPort, serverPort, 0)
        && send(client, clientPort, serverPort, Integer.MIN_VALUE);
  }

  private boolean send(byte[] client, int clientPort, int serverPort, int acknowledged) {
    // The checksum also covers the two addresses.
    int tcp = 2 * own.length;
    ByteBuffer packet = ByteBuffer.allocate(tcp + TCP_BYTES).put(own).put(client);
    packet
        .putShort((short) serverPort)
        .putShort((short) clientPort)
        .putInt(sequence)
        .putInt(acknowledged);
    packet.putShort(ACK_WITHOUT_OPTIONS).putShort(WINDOW);
    packet.putShort(
        tcp + CHECKSUM, InternetChecksum.of(packet, 0, packet.limit(), TCP + TCP_BYTES));
    byte[] segment = new byte[TCP_BYTES];
    packet.get(tcp, segment);
    try {
      socket.send(segment, socketAddress(client));
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Override
  public void close() {
    socket.close();
  }

  private static KernelSocket unbound(byte[] address) throws IOException {
    try {
      return KernelSocket.open(family(address), SOCK_RAW_NONBLOCK, TCP);
    } catch (IOException refused) {
      throw new IOException(
          "the daemon cannot open a raw socket, which needs CAP_NET_RAW", refused);
    }
  }

  // struct sockaddr_in or sockaddr_in6, without a port
  private static byte[] socketAddress(byte[] address) {
    boolean isIpv4 = family(address) == AF_INET;
    ByteBuffer bytes = ByteBuffer.allocate(isIpv4 ? 16 : 28).order(ByteOrder.nativeOrder());
    return bytes.putShort((short) family(address)).put(isIpv4 ? 4 : 8, address).array();
  }

  private static int family(byte[] address) {
    return address.length == Integer.BYTES ? AF_INET : AF_INET6;
  }
}
