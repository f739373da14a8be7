package dev.regent.agent.linux.address;

import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends networking requests to the kernel through netlink(7), as {@code ip} and {@code ss} do. On a
 * busy machine, starting those programs would take longer than is allowed for all of fencing.
 *
 * <p>The kernel carries out a request during the call that sends it, so there is never a wait for
 * the answer. A request that the kernel rejects throws {@link Refused} with the errno.
 */
final class Netlink implements AutoCloseable {
  /** The protocol for addresses and routes, rtnetlink(7). */
  static final int ROUTE = 0;

  /** The protocol for sockets, sock_diag(7). */
  static final int SOCK_DIAG = 4;

  /** The flag that requests one answer for each matching entry. */
  static final int DUMP = 0x300;

  /** The flags that create an entry or replace the existing one. */
  static final int REPLACE_OR_CREATE = 0x500;

  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int REQUEST_AND_ACK = 0x5;
  private static final int HEADER_BYTES = 16;
  private static final int ERROR = 2;
  private static final int DONE = 3;

  /** The kernel sends no datagram that is larger than this. */
  private static final int BUFFER_BYTES = 32 * 1024;

  private static final byte[] TO_KERNEL =
      ByteBuffer.allocate(12).order(ByteOrder.nativeOrder()).putShort((short) AF_NETLINK).array();

  private final KernelSocket socket;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int sequence;

  private Netlink(KernelSocket socket) {
    this.socket = socket;
  }

  /** Opens a socket to {@link #ROUTE} or {@link #SOCK_DIAG}. */
  static Netlink to(int protocol) throws IOException {
    return new Netlink(KernelSocket.open(AF_NETLINK, SOCK_RAW, protocol));
  }

  /**
   * Sends a request and reads all of its answers.
   *
   * @param flags {@link #DUMP}, {@link #REPLACE_OR_CREATE} or 0
   * @param answers receives the body of each answer, which is valid only during that call
   */
  void ask(int type, int flags, byte[] body, Consumer<ByteBuffer> answers) throws IOException {
    sequence++;
    ByteBuffer request =
        ByteBuffer.allocate(HEADER_BYTES + body.length).order(ByteOrder.nativeOrder());
    request.putInt(request.capacity()).putShort((short) type);
    request.putShort((short) (REQUEST_AND_ACK | flags)).putInt(sequence).putInt(0).put(body);
    socket.send(request.array(), TO_KERNEL);
    boolean more = true;
    while (more) {
      int length = socket.receive(buffer);
      if (length < HEADER_BYTES) {
        throw new IOException("netlink gave no whole answer to request " + type);
      }
      more = read(ByteBuffer.wrap(buffer, 0, length).order(ByteOrder.nativeOrder()), answers);
    }
  }

  @Override
  public void close() {
    socket.close();
  }

  /** Processes the messages of one datagram, and returns whether more will follow. */
  private boolean read(ByteBuffer messages, Consumer<ByteBuffer> answers) throws Refused {
    while (messages.remaining() >= HEADER_BYTES) {
      int start = messages.position();
      int length = messages.getInt(start);
      int type = messages.getShort(start + 4);
      boolean ours = messages.getInt(start + 8) == sequence;
      ByteBuffer body =
          messages
              .slice(start + HEADER_BYTES, length - HEADER_BYTES)
              .order(ByteOrder.nativeOrder());
      if (ours && (type == ERROR || type == DONE)) {
        requireZero(body);
        return false;
      }
      if (ours) {
        answers.accept(body);
      }
      messages.position(Math.min(messages.limit(), start + aligned(length)));
    }
    return true;
  }

  private static void requireZero(ByteBuffer body) throws Refused {
    int result = body.remaining() >= Integer.BYTES ? body.getInt(0) : 0;
    if (result < 0) {
      throw new Refused(-result);
    }
  }

  private static int aligned(int length) {
    return (length + 3) & ~3;
  }

  /** Appends an attribute's length, type and value, padded to a multiple of four bytes. */
  static void put(ByteBuffer body, int type, byte[] value) {
    int header = 2 * Short.BYTES;
    body.putShort((short) (header + value.length)).putShort((short) type).put(value);
    body.position(body.position() + aligned(value.length) - value.length);
  }

  /** Returns the value of an attribute. The attributes of a body begin at {@code start}. */
  static Optional<ByteBuffer> attribute(ByteBuffer body, int start, int type) {
    int header = 2 * Short.BYTES;
    for (int at = start;
        at + header <= body.limit() && body.getChar(at) >= header;
        at += aligned(body.getChar(at))) {
      if (body.getChar(at + Short.BYTES) == type) {
        return Optional.of(body.slice(at + header, body.getChar(at) - header).order(body.order()));
      }
    }
    return Optional.empty();
  }

  /** Thrown when the kernel rejects a request. */
  static final class Refused extends IOException {
    /** The errno when the process lacks CAP_NET_ADMIN. */
    static final int EPERM = 1;

    private static final long serialVersionUID = 1L;

    private final int errno;

    Refused(int errno) {
      super(
          errno == EPERM
              ? "not permitted: this process needs CAP_NET_ADMIN"
              : Libc.meaning(errno).toLowerCase(java.util.Locale.ROOT));
      this.errno = errno;
    }

    int errno() {
      return errno;
    }
  }
}
