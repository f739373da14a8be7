package dev.regent.agent.linux.address;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A packet(7) socket for one protocol, on one device or on all devices. Receiving never blocks; use
 * {@link #await} to wait for a packet. Opening a socket requires CAP_NET_RAW.
 */
final class RawSocket implements AutoCloseable {
  static final short IPV4 = 0x0800;
  static final short ARP = 0x0806;
  static final short IPV6 = (short) 0x86dd;

  private static final int AF_PACKET = 17;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_RAW = 3;
  private static final int ADDRESS_BYTES = 20;
  private static final byte BROADCAST = (byte) 0xff;

  private static final int MOST_WAITING_TO_CLOSE = 32;
  private static final Executor CLOSER =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MOST_WAITING_TO_CLOSE),
          Thread.ofPlatform().daemon().name("vip-close").factory(),
          new ThreadPoolExecutor.CallerRunsPolicy());

  private final KernelSocket socket;
  private final int device;
  private final short protocol;

  private RawSocket(KernelSocket socket, int device, short protocol) {
    this.socket = socket;
    this.device = device;
    this.protocol = protocol;
  }

  /** Opens a socket on the device with this index. */
  static RawSocket open(int device, short protocol) throws IOException {
    return bound(unbound(SOCK_DGRAM), device, protocol);
  }

  /** Opens a socket whose packets include their Ethernet headers. */
  static RawSocket forFrames(int device, short protocol) throws IOException {
    return bound(unbound(SOCK_RAW), device, protocol);
  }

  /** Opens a socket on all devices, for the packets that a classic BPF program accepts. */
  static RawSocket filtered(short protocol, byte[] program) throws IOException {
    KernelSocket socket = unbound(SOCK_DGRAM);
    try {
      socket.filter(program);
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
    return bound(socket, 0, protocol);
  }

  private static RawSocket bound(KernelSocket socket, int device, short protocol)
      throws IOException {
    RawSocket opened = new RawSocket(socket, device, protocol);
    try {
      socket.bind(opened.address(everybody()));
      return opened;
    } catch (IOException refused) {
      socket.close();
      throw new IOException("the packet socket could not be bound to device " + device, refused);
    }
  }

  /** Returns the Ethernet broadcast address. */
  static byte[] everybody() {
    return new byte[] {BROADCAST, BROADCAST, BROADCAST, BROADCAST, BROADCAST, BROADCAST};
  }

  /** Sends a packet to a hardware address. */
  void send(byte[] packet, byte[] hardware) throws IOException {
    try {
      socket.send(packet, address(hardware));
    } catch (IOException refused) {
      throw new IOException("a packet to neighbours could not be sent: is the device up?", refused);
    }
  }

  /** Reads a waiting packet and returns its length, or less than 1 if none is waiting. */
  int receive(byte[] into) {
    return socket.receive(into);
  }

  /** Waits until a packet has arrived or the limit has passed. */
  void await(Duration limit) {
    socket.await(limit);
  }

  /**
   * Closes the socket on a background thread, because the kernel takes tens of milliseconds to
   * close a packet socket. The caller waits only if many sockets are still to be closed.
   */
  @Override
  public void close() {
    CLOSER.execute(socket::close);
  }

  /**
   * Opens a packet socket without a protocol. With one, the socket would start to receive at once,
   * and binding it would then block.
   */
  private static KernelSocket unbound(int type) throws IOException {
    try {
      return KernelSocket.open(AF_PACKET, type, 0);
    } catch (IOException refused) {
      throw new IOException("no packet socket: asking for the VIP needs CAP_NET_RAW", refused);
    }
  }

  // struct sockaddr_ll
  private byte[] address(byte[] hardware) {
    ByteBuffer bytes = ByteBuffer.allocate(ADDRESS_BYTES).order(ByteOrder.nativeOrder());
    bytes.putShort((short) AF_PACKET).putShort(network(protocol)).putInt(device);
    bytes.putShort((short) 1).put((byte) 0).put((byte) hardware.length).put(hardware);
    return bytes.array();
  }

  private static short network(short value) {
    return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? value : Short.reverseBytes(value);
  }
}
