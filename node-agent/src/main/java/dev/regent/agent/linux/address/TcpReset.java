package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Resets the TCP connections of a local address with SOCK_DESTROY of sock_diag(7), so that the
 * peers are told at once. This includes connections that are still being opened or are waiting to
 * be accepted.
 *
 * <p>The methods throw an {@link IOException} if the kernel lacks this call
 * (CONFIG_INET_DIAG_DESTROY) or does not permit it.
 */
public final class TcpReset {
  private static final int BY_FAMILY = 20;
  private static final int DESTROY = 21;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;
  private static final byte TCP = 6;

  /** A bit mask of all TCP states except TIME_WAIT (6), CLOSE (7) and LISTEN (10). */
  private static final int OPEN = ~(1 << 6 | 1 << 7 | 1 << 10);

  /** In an answer, the family, state, timer and retransmit count precede the connection's ID. */
  private static final int ID_OFFSET = 4;

  private static final int ID_BYTES = 48;
  private static final int FILTER = 1;
  private static final byte SOURCE_IS = 7;
  private static final int ENOENT = 2;
  private static final int EOPNOTSUPP = 95;

  private TcpReset() {}

  /** A connection as the kernel names it, by a struct inet_diag_sockid. */
  record Connection(byte family, ByteBuffer id) {}

  /** Resets all connections of an address. Those that remain at the time limit stay open. */
  static void all(InetAddress address, Duration limit) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    try (Netlink kernel = Netlink.to(Netlink.SOCK_DIAG)) {
      for (Connection connection : connections(kernel, address.getAddress())) {
        if (System.nanoTime() - deadline > 0) {
          return;
        }
        end(kernel, connection);
      }
    }
  }

  /** Ends the connections from these ports of a local address to one remote port. */
  public static void some(InetAddress address, Set<Integer> localPorts, int remotePort)
      throws IOException {
    try (Netlink kernel = Netlink.to(Netlink.SOCK_DIAG)) {
      for (Connection connection : connections(kernel, address.getAddress())) {
        if (localPorts.contains((int) connection.id().getChar(0))
            && connection.id().getChar(Character.BYTES) == remotePort) {
          end(kernel, connection);
        }
      }
    }
  }

  /**
   * Rehearses a reset on an address without connections, which loads the necessary classes. Loading
   * takes longer than the reset, and is impossible once an upgrade has replaced the files.
   *
   * @throws IOException with the reason why this process or kernel cannot reset connections
   */
  public static void rehearse() throws IOException {
    try (Netlink kernel = Netlink.to(Netlink.SOCK_DIAG)) {
      connections(kernel, new byte[Integer.BYTES]);
      end(kernel, new Connection(AF_INET, ByteBuffer.allocate(ID_BYTES)));
    }
  }

  private static List<Connection> connections(Netlink kernel, byte[] address) throws IOException {
    List<Connection> found = new ArrayList<>();
    forEach(kernel, address, found::add);
    return found;
  }

  /** Visits the connections of a local address. The kernel walks its whole table for that. */
  static void forEach(Netlink kernel, byte[] address, Consumer<Connection> visitor)
      throws IOException {
    byte[] filter = filter(address);
    // The kernel lists the IPv4 connections of a dual-stack server under IPv6.
    for (byte family : new byte[] {AF_INET, AF_INET6}) {
      var any = new Connection(family, ByteBuffer.allocate(ID_BYTES));
      kernel.ask(
          BY_FAMILY,
          Netlink.DUMP,
          request(any, filter),
          answer -> {
            byte[] id = new byte[ID_BYTES];
            answer.get(ID_OFFSET, id);
            visitor.accept(new Connection(family, ByteBuffer.wrap(id)));
          });
    }
  }

  private static void end(Netlink kernel, Connection connection) throws IOException {
    try {
      kernel.ask(DESTROY, 0, request(connection, new byte[0]), _ -> {});
    } catch (Netlink.Refused refused) {
      if (refused.errno() == EOPNOTSUPP) {
        throw new IOException(
            "this kernel cannot reset connections (CONFIG_INET_DIAG_DESTROY)", refused);
      }
      // ENOENT means that the connection has already ended.
      if (refused.errno() != ENOENT) {
        throw refused;
      }
    }
  }

  // Builds a struct inet_diag_req_v2, followed by the filter as an attribute if there is one.
  private static byte[] request(Connection connection, byte[] filter) {
    int room = filter.length == 0 ? 0 : Integer.BYTES + filter.length;
    ByteBuffer body = ByteBuffer.allocate(8 + ID_BYTES + room).order(ByteOrder.nativeOrder());
    body.put(connection.family()).put(TCP).putShort((short) 0).putInt(OPEN);
    body.put(connection.id().duplicate());
    if (filter.length > 0) {
      Netlink.put(body, FILTER, filter);
    }
    return body.array();
  }

  // The filter is one instruction that compares the source address. On a mismatch it jumps past the
  // end of the program, which rejects the socket.
  private static byte[] filter(byte[] address) {
    int length = 12 + address.length;
    ByteBuffer code = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
    code.put(SOURCE_IS).put((byte) length).putShort((short) (length + 4));
    code.put(address.length == Integer.BYTES ? AF_INET : AF_INET6);
    code.put((byte) (address.length * Byte.SIZE)).putShort((short) 0).putInt(-1).put(address);
    return code.array();
  }
}
