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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the kernel drop what comes to a socket from anywhere but the cell's nodes.
 *
 * <p>A handshake costs this node 10 ms and more, on the threads that renew leases, and anybody
 * could ask for a thousand. So whoever is no node does not get as far as that. It is no proof of
 * who somebody is: that is TLS.
 *
 * <p><b>Failure modes.</b> Until the address of each node was found once, everybody gets to the
 * handshake: a name server that is down parts no cell.
 *
 * <p><b>Source.</b> socket(7), SO_ATTACH_FILTER; Linux's Documentation/networking/filter.rst.
 */
public final class AddressFilter {
  private static final Logger LOG = LoggerFactory.getLogger(AddressFilter.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final int LOAD_WORD = 0x20;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;

  /** Of the sender's address, from the beginning of the IPv4 header (SKF_NET_OFF). */
  private static final int SENDER = -0x100000 + 12;

  private static final int WHOLE = 0x40000;
  private static final int INSTRUCTION_BYTES = 8;

  /** A jump reaches no further. */
  private static final int MOST = 250;

  private final Supplier<List<String>> hosts;
  private final Resolver resolver;
  private final Map<String, TreeSet<Integer>> found = new TreeMap<>();
  private volatile List<Integer> admitted = List.of();

  /** Lets the machines of these names and addresses in. */
  public AddressFilter(Supplier<List<String>> hosts) {
    this(hosts, InetAddress::getAllByName);
  }

  public AddressFilter(Supplier<List<String>> hosts, Resolver resolver) {
    this.hosts = hosts;
    this.resolver = resolver;
  }

  /** Knows the addresses of names; may take its time. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] all(String host) throws UnknownHostException;
  }

  /** Looks the names up now and again, until interrupted. */
  Thread watch() {
    return Periodic.start("member-addresses", INTERVAL, this::resolve);
  }

  /** What a name led to once stays: the address may be changing at this moment. */
  synchronized void resolve() {
    List<String> now = hosts.get();
    found.keySet().retainAll(now);
    for (String host : now) {
      try {
        for (InetAddress address : resolver.all(host)) {
          if (address instanceof Inet4Address) {
            found
                .computeIfAbsent(host, _ -> new TreeSet<>())
                .add(ByteBuffer.wrap(address.getAddress()).getInt());
          }
        }
      } catch (UnknownHostException later) {
        LOG.debug("the host name {} cannot be resolved at the moment", host);
      }
    }
    List<Integer> all = found.values().stream().flatMap(TreeSet::stream).distinct().toList();
    boolean isWhole = found.keySet().containsAll(now) && all.size() <= MOST;
    admitted = isWhole ? all : List.of();
  }

  /** The addresses of the moment; empty while everybody is let in. */
  List<Integer> admitted() {
    return admitted;
  }

  /**
   * Sets it on a socket that listens; those that it accepts from then on have it, too.
   *
   * @return whether the kernel took it
   */
  static boolean set(PeerSockets.Option option, int socket, List<Integer> admitted) {
    try (Arena arena = Arena.ofConfined()) {
      List<int[]> program = program(admitted);
      MemorySegment code = arena.allocate((long) INSTRUCTION_BYTES * program.size(), 8);
      for (int i = 0; i < program.size(); i++) {
        long at = (long) INSTRUCTION_BYTES * i;
        int[] one = program.get(i);
        code.set(JAVA_SHORT, at, (short) one[0]);
        code.set(JAVA_BYTE, at + 2, (byte) one[1]);
        code.set(JAVA_INT, at + 4, one[2]);
      }
      MemorySegment all = arena.allocate(16, 8);
      all.set(JAVA_SHORT, 0, (short) program.size());
      all.set(ADDRESS, 8, code);
      return option.set(socket, all);
    }
  }

  /** Each instruction: what, how many to skip if so, and with which number. */
  private static List<int[]> program(List<Integer> admitted) {
    List<int[]> program = new ArrayList<>();
    program.add(new int[] {LOAD_WORD, 0, SENDER});
    for (int i = 0; i < admitted.size(); i++) {
      program.add(new int[] {JUMP_IF_EQUAL, admitted.size() - i, admitted.get(i)});
    }
    program.add(new int[] {RETURN, 0, 0});
    program.add(new int[] {RETURN, 0, WHOLE});
    return program;
  }
}
