package dev.regent.agent.linux.address;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.time.Duration;

/**
 * A datagram socket of a family that Java does not support, such as packet(7) or netlink(7).
 *
 * <p>Calls that the kernel refuses throw an {@link IOException}. Receiving never blocks. Sending to
 * netlink blocks while the kernel carries out the request.
 */
final class KernelSocket implements AutoCloseable {
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int SOL_SOCKET = 1;
  private static final int SO_ATTACH_FILTER = 26;
  private static final int POLLIN = 1;

  private static final MethodHandle SOCKET =
      bind("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle BIND =
      bind("bind", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle SEND =
      bind(
          "sendto",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle RECEIVE =
      bind("recv", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle CLOSE =
      bind("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private final int descriptor;

  /**
   * Holds the calls that the guard never makes. They are in a class of their own, so that the guard
   * does not link them.
   */
  private static final class Listening {
    static final MethodHandle SET_OPTION =
        bind(
            "setsockopt",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    static final MethodHandle POLL =
        bind("poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
  }

  private KernelSocket(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Calls socket(2). Child processes do not inherit the socket. */
  static KernelSocket open(int family, int type, int protocol) throws IOException {
    int descriptor;
    try {
      descriptor = (int) SOCKET.invokeExact(family, type | SOCK_CLOEXEC, protocol);
    } catch (Throwable cause) {
      throw new IllegalStateException("socket could not be called", cause);
    }
    if (descriptor < 0) {
      throw new IOException("a socket of family " + family + " was refused");
    }
    return new KernelSocket(descriptor);
  }

  /** Calls bind(2) with a struct sockaddr. */
  void bind(byte[] address) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment to = copy(arena, address);
      if ((int) BIND.invokeExact(descriptor, to, address.length) < 0) {
        throw new IOException("the socket could not be bound");
      }
    } catch (IOException refused) {
      throw refused;
    } catch (Throwable cause) {
      throw new IllegalStateException("bind could not be called", cause);
    }
  }

  /**
   * Makes the socket receive only the packets that a classic BPF program accepts. Each instruction
   * of the program has eight bytes.
   */
  void filter(byte[] program) throws IOException {
    int result;
    try (Arena arena = Arena.ofConfined()) {
      // struct sock_fprog
      MemorySegment option = arena.allocate(ADDRESS, 2);
      option.set(ValueLayout.JAVA_SHORT, 0, (short) (program.length / Long.BYTES));
      option.setAtIndex(ADDRESS, 1, copy(arena, program));
      int length = (int) option.byteSize();
      result =
          (int)
              Listening.SET_OPTION.invokeExact(
                  descriptor, SOL_SOCKET, SO_ATTACH_FILTER, option, length);
    } catch (Throwable cause) {
      throw new IllegalStateException("setsockopt could not be called", cause);
    }
    if (result < 0) {
      throw new IOException("the kernel refused a socket filter");
    }
  }

  /** Returns when a datagram is waiting, at the limit, or after a signal. */
  void await(Duration limit) {
    try (Arena arena = Arena.ofConfined()) {
      // struct pollfd
      MemorySegment watched = arena.allocate(JAVA_INT, 2);
      watched.set(JAVA_INT, 0, descriptor);
      watched.set(ValueLayout.JAVA_SHORT, Integer.BYTES, (short) POLLIN);
      int ignored = (int) Listening.POLL.invokeExact(watched, 1L, (int) limit.toMillis());
    } catch (Throwable cause) {
      throw new IllegalStateException("poll could not be called", cause);
    }
  }

  /** Sends one datagram to the address in a struct sockaddr. */
  void send(byte[] datagram, byte[] address) throws IOException {
    long sent;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment packet = copy(arena, datagram);
      MemorySegment to = copy(arena, address);
      sent =
          (long)
              SEND.invokeExact(descriptor, packet, (long) datagram.length, 0, to, address.length);
    } catch (Throwable cause) {
      throw new IllegalStateException("sendto could not be called", cause);
    }
    if (sent != datagram.length) {
      throw new IOException("a datagram could not be sent");
    }
  }

  /** Reads a waiting datagram and returns its length, or less than 1 if none is waiting. */
  int receive(byte[] into) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(into.length);
      long length =
          (long) RECEIVE.invokeExact(descriptor, buffer, (long) into.length, MSG_DONTWAIT);
      if (length > 0) {
        MemorySegment.copy(buffer, ValueLayout.JAVA_BYTE, 0, into, 0, (int) length);
      }
      return (int) length;
    } catch (Throwable cause) {
      throw new IllegalStateException("recv could not be called", cause);
    }
  }

  @Override
  public void close() {
    try {
      int ignored = (int) CLOSE.invokeExact(descriptor);
    } catch (Throwable cause) {
      throw new IllegalStateException("close could not be called", cause);
    }
  }

  private static MemorySegment copy(Arena arena, byte[] bytes) {
    return arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
  }

  @SuppressWarnings("restricted")
  private static MethodHandle bind(String name, FunctionDescriptor shape) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), shape);
  }
}
