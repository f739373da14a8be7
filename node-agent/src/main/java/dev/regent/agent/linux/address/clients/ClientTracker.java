package dev.regent.agent.linux.address.clients;

import dev.regent.config.settings.VipSettings;
import dev.regent.protocol.MonotonicTime;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * When a virtual address moves to this node, ends the connections that clients still have to the
 * node that held it before (E2). Nothing runs while no address is tracked. This class is
 * thread-safe, and no method blocks.
 */
public final class ClientTracker implements AutoCloseable {
  private final Link link;
  private final Map<String, TrackedAddress> tracked = new ConcurrentHashMap<>();
  private final Map<String, String> problems = new TreeMap<>();

  /**
   * What the tracker needs from its daemon.
   *
   * @param peers sends a message to the other data nodes, without blocking
   * @param warning sets or clears the one warning for all addresses
   */
  public record Link(
      Consumer<byte[]> peers,
      Path runDirectory,
      Supplier<MonotonicTime> clock,
      Consumer<Optional<String>> warning) {}

  public ClientTracker(Link link) {
    this.link = link;
  }

  /**
   * Tracks exactly these addresses from now on, whichever node holds them.
   *
   * @param addresses with their prefix lengths
   */
  public synchronized void track(Collection<String> addresses) {
    tracked.forEach((address, running) -> {
      if (!addresses.contains(address)) {
        running.close();
      }
    });
    tracked.keySet().retainAll(addresses);
    addresses.forEach(address -> tracked.computeIfAbsent(address, this::start));
  }

  /**
   * Tells the tracker that an address was added to this machine, or that its lifetime was renewed.
   * Without this call, the tracker takes up to a second to notice that an address has moved here.
   */
  public void added() {
    tracked.values().forEach(TrackedAddress::wake);
  }

  /**
   * Takes a message in which another data node lists client connections of an address that it
   * holds.
   */
  public void receive(byte[] message) {
    tracked.values().forEach(address -> address.receive(message));
  }

  private TrackedAddress start(String address) {
    InetAddress host = InetAddress.ofLiteral(VipSettings.host(address));
    TrackedAddress started = new TrackedAddress(host, link, problem -> warn(address, problem));
    started.start();
    return started;
  }

  private synchronized void warn(String address, Optional<String> problem) {
    problem.ifPresentOrElse(text -> problems.put(address, text), () -> problems.remove(address));
    link.warning().accept(problems.values().stream().findFirst());
  }

  @Override
  public void close() {
    track(Set.of());
  }
}
