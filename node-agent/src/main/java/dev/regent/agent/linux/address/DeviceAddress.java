package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One IP address on one network device, managed through rtnetlink(7).
 *
 * @param prefix the length of the network prefix in bits
 * @param device the device's index
 * @param isRouted whether another address of the device already provides the route to the subnet
 */
record DeviceAddress(InetAddress address, int prefix, int device, boolean isRouted) {
  private static final int NEW_ADDRESS = 20;
  private static final int DELETE_ADDRESS = 21;
  private static final int GET_ADDRESS = 22;
  private static final int HEADER_BYTES = 8;
  private static final int DELETE_ROUTE = 25;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;

  /**
   * IFA_F_NODAD skips the kernel's duplicate address detection, which takes a second. Regent runs
   * its own, faster {@link DuplicateAddressProbe} before it adds an address.
   */
  private static final byte NO_DUPLICATE_DETECTION = 2;

  private static final int ADDRESS = 1;
  private static final int LOCAL = 2;
  private static final int LIFETIMES = 6;
  private static final int FLAGS = 8;
  private static final int FOR_EVER = -1;
  private static final int NO_PREFIX_ROUTE = 0x200;

  private static final byte HOST_SCOPE = (byte) 254;
  private static final byte ANY_SCOPE = (byte) 255;
  private static final byte LOCAL_TABLE = (byte) 255;
  private static final byte LOCAL_ROUTE = 2;
  private static final int DESTINATION = 1;
  private static final int OUTPUT_DEVICE = 4;

  private static final int ESRCH = 3;
  private static final int EADDRNOTAVAIL = 99;

  /**
   * Describes an address on a device, and finds out whether the device has another address in the
   * same subnet.
   */
  static DeviceAddress on(NetworkInterface device, InetAddress address, int prefix) {
    return new DeviceAddress(
        address, prefix, device.getIndex(), Subnets.hasNeighbor(device, address, prefix));
  }

  /** Returns whether the device has the address, and the kernel will remove it within the limit. */
  boolean expiresWithin(Duration limit) throws IOException {
    List<Long> seconds = new ArrayList<>();
    byte[] anyOfFamily = ByteBuffer.allocate(HEADER_BYTES).put(family()).array();
    try (Netlink kernel = Netlink.to(Netlink.ROUTE)) {
      kernel.ask(
          GET_ADDRESS,
          Netlink.DUMP,
          anyOfFamily,
          answer -> validSeconds(answer).ifPresent(seconds::add));
    }
    return seconds.stream().anyMatch(left -> left <= limit.toSeconds());
  }

  /**
   * Returns the remaining valid lifetime from a struct ifaddrmsg and its attributes, if they
   * describe this address.
   */
  private Optional<Long> validSeconds(ByteBuffer answer) {
    Optional<ByteBuffer> lifetimes = Netlink.attribute(answer, HEADER_BYTES, LIFETIMES);
    boolean isThis =
        answer.getInt(Integer.BYTES) == device
            && Netlink.attribute(answer, HEADER_BYTES, ADDRESS)
                .equals(Optional.of(ByteBuffer.wrap(bytes())));
    return lifetimes
        .filter(_ -> isThis)
        .map(both -> Integer.toUnsignedLong(both.getInt(Integer.BYTES)));
  }

  /**
   * Adds the address, or changes its lifetime.
   *
   * <p>Unlike IPv4, IPv6 does not treat a further address in a subnet as secondary, so it needs two
   * precautions. The preferred lifetime is zero, or else the address would become the source of the
   * machine's own connections. And if another address already provides the route to the subnet,
   * this one is added without that route, or else the route would expire with this address.
   *
   * @param lifetime whole seconds after which the kernel removes the address, or zero for no limit
   */
  void put(Duration lifetime) throws IOException {
    int valid = lifetime.isZero() ? FOR_EVER : Math.toIntExact(lifetime.toSeconds());
    boolean isIpv6 = family() == AF_INET6;
    int preferred = isIpv6 ? 0 : valid;
    byte[] lifetimes =
        ByteBuffer.allocate(16)
            .order(ByteOrder.nativeOrder())
            .putInt(preferred)
            .putInt(valid)
            .array();
    ByteBuffer body = body();
    Netlink.put(body, LIFETIMES, lifetimes);
    if (isIpv6 && isRouted) {
      Netlink.put(body, FLAGS, number(NO_DUPLICATE_DETECTION | NO_PREFIX_ROUTE));
    }
    ask(NEW_ADDRESS, Netlink.REPLACE_OR_CREATE, body);
  }

  /**
   * Deletes the address's local route, if it exists. The machine then accepts no packets and
   * answers no ARP requests for the address, but can still send from it.
   */
  void refuse() throws IOException {
    ByteBuffer body = buffer();
    body.put(family()).put((byte) (bytes().length * Byte.SIZE)).putShort((short) 0);
    body.put(LOCAL_TABLE).put((byte) 0).put(ANY_SCOPE).put(LOCAL_ROUTE).putInt(0);
    Netlink.put(body, DESTINATION, bytes());
    Netlink.put(body, OUTPUT_DEVICE, number(device));
    askUnless(ESRCH, DELETE_ROUTE, body);
  }

  /** Removes the address, if the device has it. */
  void delete() throws IOException {
    askUnless(EADDRNOTAVAIL, DELETE_ADDRESS, body());
  }

  private static void askUnless(int done, int type, ByteBuffer body) throws IOException {
    try {
      ask(type, 0, body);
    } catch (Netlink.Refused refused) {
      if (refused.errno() != done) {
        throw refused;
      }
    }
  }

  private static void ask(int type, int flags, ByteBuffer body) throws IOException {
    byte[] bytes = new byte[body.position()];
    body.get(0, bytes);
    try (Netlink kernel = Netlink.to(Netlink.ROUTE)) {
      kernel.ask(type, flags, bytes, none -> {});
    }
  }

  // Builds a struct ifaddrmsg, with the address as both the local and the peer address.
  private ByteBuffer body() {
    byte scope = address.isLoopbackAddress() ? HOST_SCOPE : 0;
    ByteBuffer body = buffer();
    body.put(family()).put((byte) prefix).put(NO_DUPLICATE_DETECTION).put(scope).putInt(device);
    Netlink.put(body, LOCAL, bytes());
    Netlink.put(body, ADDRESS, bytes());
    return body;
  }

  private byte family() {
    return bytes().length == Integer.BYTES ? AF_INET : AF_INET6;
  }

  private byte[] bytes() {
    return address.getAddress();
  }

  private static ByteBuffer buffer() {
    return ByteBuffer.allocate(128).order(ByteOrder.nativeOrder());
  }

  private static byte[] number(int value) {
    return ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder()).putInt(value).array();
  }
}
