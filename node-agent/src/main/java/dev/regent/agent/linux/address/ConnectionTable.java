package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicBoolean;

/** Asks the kernel whether an address is on this machine, and which clients are connected to it. */
public final class ConnectionTable {
  private static final int GET_ROUTE = 26;
  private static final int ROUTE_BYTES = 12;
  private static final int ROUTE_TYPE = 7;
  private static final byte LOCAL_ROUTE = 2;
  private static final int DESTINATION = 1;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;

  /** The position of the remote address in a struct inet_diag_sockid. */
  private static final int REMOTE = 20;

  private static final int IPV6_BYTES = 16;

  private ConnectionTable() {}

  /** Takes the two ends of a TCP connection to a local address. */
  public interface Visitor {
    void visit(byte[] client, int clientPort, int serverPort);
  }

  /** Returns whether the kernel delivers packets for the address to this machine. */
  public static boolean isLocal(InetAddress address) throws IOException {
    byte[] bytes = address.getAddress();
    // struct rtmsg, and the destination
    ByteBuffer body =
        ByteBuffer.allocate(ROUTE_BYTES + Integer.BYTES + bytes.length)
            .order(ByteOrder.nativeOrder());
    body.put(bytes.length == IPV6_BYTES ? AF_INET6 : AF_INET);
    body.put((byte) (bytes.length * Byte.SIZE)).position(ROUTE_BYTES);
    Netlink.put(body, DESTINATION, bytes);
    AtomicBoolean isLocal = new AtomicBoolean();
    try (Netlink kernel = Netlink.to(Netlink.ROUTE)) {
      kernel.ask(
          GET_ROUTE, 0, body.array(), route -> isLocal.set(route.get(ROUTE_TYPE) == LOCAL_ROUTE));
    } catch (Netlink.Refused noRoute) {
      return false;
    }
    return isLocal.get();
  }

  /**
   * Visits every open TCP connection of a local address. A call takes about a millisecond even if
   * the address has no connection.
   */
  public static void forEach(InetAddress address, Visitor visitor) throws IOException {
    byte[] own = address.getAddress();
    try (Netlink kernel = Netlink.to(Netlink.SOCK_DIAG)) {
      TcpReset.forEach(
          kernel,
          own,
          connection -> {
            ByteBuffer id = connection.id();
            byte[] client = new byte[own.length];
            // An IPv6 socket has an IPv4 address in its last four bytes.
            id.get(
                connection.family() == AF_INET ? REMOTE : REMOTE + IPV6_BYTES - own.length, client);
            int clientPort = id.getChar(Character.BYTES);
            // Newer kernels also list sockets that are only bound.
            if (clientPort != 0) {
              visitor.visit(client, clientPort, id.getChar(0));
            }
          });
    }
  }
}
