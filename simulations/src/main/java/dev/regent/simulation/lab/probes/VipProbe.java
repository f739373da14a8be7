package dev.regent.simulation.lab.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.hosts.Host;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.ProbeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tracks which host holds the VIP according to a client's ARP table. The probe runs on one thread,
 * which must be on that client's host.
 */
public final class VipProbe implements Runnable {
  private static final Path NEIGHBOURS = Path.of("/proc/thread-self/net/arp");
  private static final int MAC = 3;

  private final Topology topology;
  private final List<Holder> holders = new ArrayList<>();

  VipProbe(Topology topology) {
    this.topology = topology;
  }

  /** The host that the client regarded as the VIP's holder from the given time on. */
  public record Holder(MonotonicTime since, String host) {}

  @Override
  public void run() {
    try {
      holder(topology, Files.readAllLines(NEIGHBOURS)).ifPresent(this::note);
    } catch (IOException unknown) {
      // The next run reads the table again.
    }
  }

  private synchronized void note(String host) {
    if (holders.isEmpty() || !holders.getLast().host().equals(host)) {
      holders.add(new Holder(ProbeClock.now(), host));
    }
  }

  /** Returns the holders in order of time. */
  synchronized List<Holder> holders() {
    return List.copyOf(holders);
  }

  /** Returns the host whose MAC address the lines of {@code /proc/net/arp} list for the VIP. */
  public static Optional<String> holder(Topology topology, List<String> neighbours) {
    return neighbours.stream()
        .map(line -> List.of(line.strip().split(" +")))
        .filter(words -> words.size() > MAC && words.getFirst().equals(Topology.VIP))
        .flatMap(
            words -> topology.hosts().stream().filter(host -> host.mac().equals(words.get(MAC))))
        .map(Host::name)
        .findFirst();
  }
}
