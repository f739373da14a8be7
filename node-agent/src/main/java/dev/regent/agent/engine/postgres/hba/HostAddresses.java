package dev.regent.agent.engine.postgres.hba;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.OtherDataNodes;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the data nodes' host names for {@code pg_hba.conf} rules. Given a name, PostgreSQL would
 * look it up at each login, and accept it only if the address resolved back to exactly that name.
 *
 * <p>If a lookup fails, the last result is kept. The results are also saved for the next daemon.
 */
public final class HostAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(HostAddresses.class);

  /** How long {@link #begin} waits for the name server. A periodic check applies later answers. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final PostgresSettings settings;
  private final OtherDataNodes peers;
  private final PostgresFiles files;
  private final Names names;

  /** The addresses of each host, separated by spaces. */
  private final Map<String, String> known = new ConcurrentSkipListMap<>();

  private String saved = "";
  private Optional<Thread> asking = Optional.empty();

  /** Resolves host names. */
  public interface Names {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  public HostAddresses(
      PostgresSettings settings, OtherDataNodes peers, PostgresFiles files, Names names) {
    this.settings = settings;
    this.peers = peers;
    this.files = files;
    this.names = names;
  }

  /** Loads the previous daemon's results, and waits briefly for a new lookup. */
  public synchronized void begin() throws IOException {
    files
        .read(Layout.of(settings).addresses())
        .orElse("")
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(line -> line.length == 2 && hosts().anyMatch(line[0]::equals))
        .forEach(line -> known.put(line[0], line[1]));
    Thread first = ask();
    try {
      first.join(PATIENCE);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns the addresses of the data nodes, except for those that {@code regent security exclude}
   * has locked out.
   */
  public Set<String> all() {
    List<Peer> excluded = peers.excluded();
    return addressesOf(hosts(peers.now().stream().filter(peer -> !excluded.contains(peer))));
  }

  /**
   * Returns the addresses of the data nodes that have been excluded from the cluster (K6). Loopback
   * addresses, and addresses that a remaining node also has, are left out.
   */
  public Set<String> excluded() {
    Set<String> addresses =
        addressesOf(peers.excluded().stream().map(peer -> peer.endpoint().host()));
    addresses.removeAll(all());
    addresses.removeAll(Set.of("127.0.0.1", "0:0:0:0:0:0:0:1"));
    return addresses;
  }

  private Set<String> addressesOf(Stream<String> hosts) {
    return hosts
        .map(host -> known.getOrDefault(host, ""))
        .filter(found -> !found.isEmpty())
        .flatMap(addresses -> Stream.of(addresses.split(" ", -1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Starts a lookup because the data nodes have changed. A later check updates the rules. */
  public synchronized void renew() {
    ask();
  }

  /** Reports and saves the results of a finished lookup, and starts the next one. */
  public synchronized void refresh(Warnings warnings) throws IOException {
    if (asking.filter(Thread::isAlive).isPresent()) {
      return;
    }
    warnings.set(WarningCode.HOST_NAMES, problem());
    String text =
        known.entrySet().stream()
            .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
            .collect(Collectors.joining());
    if (!text.equals(saved)) {
      files.replaceIfDifferent(Layout.of(settings).addresses(), text);
      saved = text;
    }
    // An IP address needs no second lookup.
    if (!hosts().allMatch(host -> host.equals(known.get(host)))) {
      ask();
    }
  }

  /** Starts a lookup on a separate thread, because an unreachable name server blocks it. */
  private Thread ask() {
    Thread thread = Thread.ofPlatform().daemon().name("host-names").start(this::lookUp);
    asking = Optional.of(thread);
    return thread;
  }

  private void lookUp() {
    hosts().forEach(this::lookUp);
  }

  private void lookUp(String host) {
    try {
      String found =
          Arrays.stream(names.addresses(host))
              .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
              .distinct()
              .sorted()
              .collect(Collectors.joining(" "));
      String before = known.put(host, found);
      if (before != null && !before.equals(found)) {
        LOG.info("Host {} now resolves to {} instead of {}", host, found, before);
      }
    } catch (UnknownHostException unknown) {
      LOG.debug("host={} not found", host);
    }
  }

  /** Reports peers whose names do not resolve, or wrongly resolve to a loopback address. */
  private Optional<String> problem() {
    Map<String, String> wrong = new TreeMap<>();
    boolean elsewhere = known.values().stream().anyMatch(found -> !isLoopback(found));
    for (Peer peer : peers.now()) {
      String host = peer.endpoint().host();
      String found = known.getOrDefault(host, "");
      if (found.isEmpty()) {
        wrong.put(host, "%s, the host of node %s, is not found".formatted(host, peer.node()));
      } else if (elsewhere && isLoopback(found)) {
        wrong.put(
            host,
            "%s, the host of node %s, is this machine (%s)".formatted(host, peer.node(), found));
      }
    }
    return wrong.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join("; ", wrong.values())
                + "; correct it in /etc/hosts of "
                + settings.node()
                + " or in the name server, or write the address as host in cluster.conf");
  }

  private static boolean isLoopback(String addresses) {
    return Stream.of(addresses.split(" ", -1))
        .allMatch(address -> address.startsWith("127.") || address.equals("0:0:0:0:0:0:0:1"));
  }

  private Stream<String> hosts() {
    return hosts(peers.now().stream());
  }

  private Stream<String> hosts(Stream<Peer> others) {
    return Stream.concat(Stream.of(settings.endpoint()), others.map(Peer::endpoint))
        .map(endpoint -> endpoint.host())
        .distinct();
  }
}
