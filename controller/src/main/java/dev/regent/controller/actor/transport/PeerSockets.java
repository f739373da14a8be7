package dev.regent.controller.actor.transport;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.regent.controller.task.EssentialThreads;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the kernel close a connection to a peer that stops acknowledging.
 *
 * <p>By default, Linux retransmits for about 15 minutes, with growing pauses. After a link was down
 * for 10 s, nothing gets through for up to another 10 s, and after a minute for up to another
 * minute. Akka cannot set TCP_USER_TIMEOUT, so this class finds the process's sockets in {@code
 * /proc/self/fd} by their ports, and sets the option on them.
 *
 * <p>It also limits the segment size of the listening sockets, which both directions of an accepted
 * connection inherit. On a path that silently drops large packets, one ledger entry would otherwise
 * block the connection, and with it the renewals of the lease.
 *
 * <p>Without Linux or native access, no option is set. Broken connections then take long to
 * recover, and a warning says so once.
 *
 * <p>See tcp(7).
 */
public final class PeerSockets {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSockets.class);
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final int ROUNDS_TO_CONNECT = 3;
  private static final int ROUNDS_PER_QUIET_SCAN = 30;
  private static final int SOL_SOCKET = 1;
  private static final String SLOW_HEALING =
      "A broken connection to a peer may take long to heal: {}";
  private static final int SO_KEEPALIVE = 9;
  private static final int SO_ATTACH_FILTER = 26;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_MAXSEG = 2;
  private static final int TCP_KEEPIDLE = 4;
  private static final int TCP_KEEPINTVL = 5;
  private static final int TCP_USER_TIMEOUT = 18;
  private static final int GIVE_UP_MILLIS = 1000;

  /**
   * The maximum TCP segment size. With its headers, such a segment fits into 1280 bytes, which
   * tunnels are built to carry.
   */
  private static final int SEGMENT_BYTES = 1200;

  private static final int ADDRESS_BYTES = 128;

  private final Set<Integer> ports;
  private final Optional<AddressFilter> filter;
  private final MethodHandle setsockopt;
  private final MethodHandle getpeername;
  private final MethodHandle getsockname;
  private long lastConnections;
  private long quietRounds;
  private Map<String, String> settled = new HashMap<>();

  /** The addresses that the listening sockets admit. */
  private List<InetAddress> filtered = List.of();

  /**
   * Whether the sockets have ever been given a filter. From then on, if the list of admitted
   * addresses becomes empty, that filter must be replaced with one that admits every host.
   */
  private boolean hasFiltered;

  PeerSockets(Set<Integer> ports, Optional<AddressFilter> filter) {
    this.ports = ports;
    this.filter = filter;
    this.setsockopt =
        bind(
            "setsockopt",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    FunctionDescriptor named = FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS);
    this.getpeername = bind("getpeername", named);
    this.getsockname = bind("getsockname", named);
  }

  /**
   * Sets up the sockets that have one of these ports at either end, until it is interrupted.
   *
   * @param filter applies to the listening sockets
   * @param connections a number that changes whenever a connection is begun
   */
  public static List<Thread> watch(
      Set<Integer> ports, Optional<AddressFilter> filter, LongSupplier connections) {
    Thread watching =
        EssentialThreads.platform(
            "peer-sockets",
            () -> {
              try {
                new PeerSockets(ports, filter).watch(connections);
              } catch (RuntimeException e) {
                LOG.warn(SLOW_HEALING, e.getMessage());
              }
            });
    watching.start();
    return Stream.concat(Stream.of(watching), filter.stream().map(AddressFilter::watch)).toList();
  }

  /** Sets a socket option whose value is a structure and not a number. */
  @FunctionalInterface
  interface Option {
    boolean set(int socket, MemorySegment value);
  }

  private void watch(LongSupplier connections) {
    boolean failing = false;
    try {
      while (true) {
        if (isDue(connections.getAsLong()) || failing) {
          failing = lookAgain(failing);
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns whether the sockets should be scanned now. It must be called once in each round, which
   * is one {@link #INTERVAL}. A scan is due for a few rounds after a connection was begun, when the
   * admitted addresses have changed, and otherwise only occasionally.
   */
  boolean isDue(long connections) {
    quietRounds = connections == lastConnections ? quietRounds + 1 : 0;
    lastConnections = connections;
    return quietRounds < ROUNDS_TO_CONNECT
        || quietRounds % ROUNDS_PER_QUIET_SCAN == 0
        || !filter.map(AddressFilter::admitted).orElse(List.of()).equals(filtered);
  }

  /**
   * Scans the sockets, and returns whether that failed. A failure, such as a lack of file
   * descriptors, must not end the scans.
   */
  private boolean lookAgain(boolean failing) {
    try {
      look();
      return false;
    } catch (IOException | RuntimeException e) {
      if (!failing) {
        LOG.warn(SLOW_HEALING, e.getMessage());
      }
      return true;
    }
  }

  /**
   * Sets up the peers' new sockets, and returns their number. An unrelated socket that is not
   * connected is checked again each time, because it may be connecting to a peer.
   */
  int look() throws IOException {
    Map<String, String> present = new HashMap<>();
    List<InetAddress> admitted = filter.map(AddressFilter::admitted).orElse(List.of());
    if (!admitted.equals(filtered)) {
      settled = Map.of();
      filtered = admitted;
      hasFiltered = true;
    }
    int found = 0;
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS)) {
      for (Path descriptor : descriptors) {
        String number = descriptor.getFileName().toString();
        String target = target(descriptor);
        if (target.equals(settled.get(number))) {
          present.put(number, target);
        } else if (target.startsWith("socket:")) {
          int socket = Integer.parseInt(number);
          int far = port(getpeername, socket);
          boolean isPeers = ports.contains(far) || ports.contains(port(getsockname, socket));
          if (isPeers && setUp(socket)) {
            found++;
          }
          if (isPeers && far == 0 && hasFiltered) {
            admit(socket, admitted);
          }
          if (isPeers || far != 0) {
            present.put(number, target);
          }
        }
      }
    }
    settled = present;
    return found;
  }

  /** Returns the descriptor's target, or an empty text if it has been closed meanwhile. */
  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      return "";
    }
  }

  private boolean setUp(int descriptor) {
    return set(descriptor, SOL_SOCKET, SO_KEEPALIVE, 1)
        && set(descriptor, IPPROTO_TCP, TCP_MAXSEG, SEGMENT_BYTES)
        && set(descriptor, IPPROTO_TCP, TCP_KEEPIDLE, 2)
        && set(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, 1)
        && set(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, GIVE_UP_MILLIS);
  }

  private void admit(int socket, List<InetAddress> admitted) {
    boolean isTaken =
        AddressFilter.set(
            (descriptor, program) -> set(descriptor, SOL_SOCKET, SO_ATTACH_FILTER, program),
            socket,
            admitted);
    if (!isTaken) {
      LOG.warn("The kernel rejected the socket filter, so TLS alone refuses unknown hosts");
    }
  }

  private boolean set(int descriptor, int level, int option, int value) {
    return set(descriptor, level, option, MemorySegment.ofArray(new int[] {value}));
  }

  private boolean set(int descriptor, int level, int option, MemorySegment value) {
    try {
      return 0
          == (int) setsockopt.invokeExact(descriptor, level, option, value, (int) value.byteSize());
    } catch (Throwable cause) {
      throw new IllegalStateException("setsockopt could not be called", cause);
    }
  }

  /** Returns the port of one end of a socket, or 0. IPv4 and IPv6 store it at the same offset. */
  private static int port(MethodHandle ask, int descriptor) {
    byte[] address = new byte[ADDRESS_BYTES];
    int[] length = {ADDRESS_BYTES};
    try {
      int failed =
          (int)
              ask.invokeExact(
                  descriptor, MemorySegment.ofArray(address), MemorySegment.ofArray(length));
      return failed != 0 ? 0 : Byte.toUnsignedInt(address[2]) << 8 | Byte.toUnsignedInt(address[3]);
    } catch (Throwable cause) {
      throw new IllegalStateException("a socket's address could not be asked for", cause);
    }
  }

  // Binds a libc function. These calls return at once, so "critical" lets them use Java arrays.
  @SuppressWarnings("restricted")
  private static MethodHandle bind(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), descriptor, Linker.Option.critical(true));
  }
}
