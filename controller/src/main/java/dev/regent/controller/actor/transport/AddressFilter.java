package dev.regent.controller.actor.transport;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.regent.controller.task.Periodic;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the kernel drop the packets to a socket that do not come from one of the cluster's nodes.
 *
 * <p>A TLS handshake costs this node 10 ms or more, on the threads that renew leases, and any host
 * could request thousands. The filter keeps other hosts from getting that far. It does not
 * authenticate a peer; TLS does that.
 *
 * <p>No filter is attached until every node's name has been resolved once, so all hosts are
 * admitted to the handshake until then. A name server that is down therefore cannot split the
 * cluster.
 *
 * <p>See SO_ATTACH_FILTER in socket(7), and Linux's Documentation/networking/filter.rst.
 */
public final class AddressFilter {
  private static final Logger LOG = LoggerFactory.getLogger(AddressFilter.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int ROUNDS_PER_LOOKUP = 10;

  private static final int LOAD_WORD = 0x20;
  private static final int LOAD_BYTE = 0x30;
  private static final int SHIFT_RIGHT = 0x74;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;

  /** The offset that stands for the start of the IP header (SKF_NET_OFF). */
  private static final int HEADER = -0x100000;

  private static final int IPV4_SENDER = HEADER + 12;
  private static final int IPV6_SENDER = HEADER + 8;

  private static final int WHOLE = 0x40000;
  private static final int INSTRUCTION_BYTES = 8;

  /**
   * The maximum number of addresses. A BPF program may have 4,096 instructions, and an IPv6 address
   * takes 12.
   */
  private static final int MOST = 250;

  private final Supplier<List<String>> hosts;
  private final Resolver resolver;
  private final Map<String, Set<InetAddress>> found = new TreeMap<>();
  private volatile List<InetAddress> admitted = List.of();

  /** Creates a filter that admits the machines with these names and addresses. */
  public AddressFilter(Supplier<List<String>> hosts) {
    this(hosts, InetAddress::getAllByName);
  }

  public AddressFilter(Supplier<List<String>> hosts, Resolver resolver) {
    this.hosts = hosts;
    this.resolver = resolver;
  }

  /** Resolves a host name, which may block. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] all(String host) throws UnknownHostException;
  }

  /** Resolves the names periodically, and as soon as they change, until it is interrupted. */
  Thread watch() {
    AtomicInteger round = new AtomicInteger();
    AtomicReference<List<String>> last = new AtomicReference<>(List.of());
    return Periodic.start(
        "member-addresses",
        INTERVAL,
        () -> {
          List<String> now = hosts.get();
          if (!now.equals(last.getAndSet(now))
              || round.incrementAndGet() % ROUNDS_PER_LOOKUP == 0) {
            resolve();
          }
        });
  }

  /**
   * Resolves the names. Earlier addresses of a name stay admitted, because the node may be in the
   * middle of moving to a new address.
   */
  synchronized void resolve() {
    List<String> now = hosts.get();
    found.keySet().retainAll(now);
    for (String host : now) {
      try {
        List<InetAddress> addresses = List.of(resolver.all(host));
        found.computeIfAbsent(host, _ -> new LinkedHashSet<>()).addAll(addresses);
      } catch (UnknownHostException later) {
        LOG.debug("the host name {} cannot be resolved at the moment", host);
      }
    }
    List<InetAddress> all = found.values().stream().flatMap(Set::stream).distinct().toList();
    boolean isWhole = found.keySet().containsAll(now) && all.size() <= MOST;
    admitted = isWhole ? all : List.of();
  }

  /**
   * Returns the admitted addresses, or an empty list while a name has never been resolved or there
   * are more than {@link #MOST} addresses.
   */
  List<InetAddress> admitted() {
    return admitted;
  }

  /**
   * Attaches the filter to a listening socket. Connections that it accepts later inherit it. An
   * empty list admits every host.
   *
   * @return whether the kernel accepted the filter
   */
  static boolean set(PeerSockets.Option option, int socket, List<InetAddress> admitted) {
    try (Arena arena = Arena.ofConfined()) {
      List<Instruction> program = program(admitted);
      MemorySegment code = arena.allocate((long) INSTRUCTION_BYTES * program.size(), 8);
      for (int i = 0; i < program.size(); i++) {
        long at = (long) INSTRUCTION_BYTES * i;
        Instruction one = program.get(i);
        code.set(JAVA_SHORT, at, (short) one.code());
        code.set(JAVA_BYTE, at + 3, (byte) one.skipUnlessEqual());
        code.set(JAVA_INT, at + 4, one.operand());
      }
      MemorySegment all = arena.allocate(16, 8);
      all.set(JAVA_SHORT, 0, (short) program.size());
      all.set(ADDRESS, 8, code);
      return option.set(socket, all);
    }
  }

  /** One instruction of classic BPF. Only a comparison skips instructions. */
  private record Instruction(int code, int operand, int skipUnlessEqual) {}

  /** For each address, compares the IP version and then the sender's address word by word. */
  private static List<Instruction> program(List<InetAddress> admitted) {
    List<Instruction> program = new ArrayList<>();
    for (InetAddress address : admitted) {
      IntBuffer words = ByteBuffer.wrap(address.getAddress()).asIntBuffer();
      boolean isIpv4 = address instanceof Inet4Address;
      program.add(new Instruction(LOAD_BYTE, HEADER, 0));
      program.add(new Instruction(SHIFT_RIGHT, 4, 0));
      program.add(new Instruction(JUMP_IF_EQUAL, isIpv4 ? 4 : 6, 2 * words.remaining() + 1));
      for (int at = isIpv4 ? IPV4_SENDER : IPV6_SENDER; words.hasRemaining(); at += Integer.BYTES) {
        int word = words.get();
        program.add(new Instruction(LOAD_WORD, at, 0));
        program.add(new Instruction(JUMP_IF_EQUAL, word, 2 * words.remaining() + 1));
      }
      program.add(new Instruction(RETURN, WHOLE, 0));
    }
    program.add(new Instruction(RETURN, admitted.isEmpty() ? WHOLE : 0, 0));
    return program;
  }
}
