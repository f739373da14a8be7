package dev.regent.simulation.clients;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.harness.probes.Writer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One writer for each route. Like a pool, a writer keeps its session until the session fails. */
final class Clients implements AutoCloseable {
  private static final Duration BEAT = Duration.ofMillis(50);
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int STEADY = 20;

  private final Map<Way, Writer> writers = new EnumMap<>(Way.class);

  private Clients(LocalCluster cluster, int number) {
    for (Way way : Way.values()) {
      NodeId name = new NodeId(way.name().toLowerCase(Locale.ROOT));
      Server there = new Server(name, way.endpoint(), cluster.scratch().resolve("nowhere"));
      int id = number * Way.values().length + writers.size();
      writers.put(way, Writer.start(new Writer.Plan(id, BEAT, List.of(there)), cluster.client()));
    }
  }

  /**
   * Starts the writers, and returns when all of them write.
   *
   * @param number must be unique within the database
   */
  static Clients start(LocalCluster cluster, int number) {
    Clients clients = new Clients(cluster, number);
    clients.awaitAll();
    return clients;
  }

  /** Waits until every writer is committing steadily. */
  void awaitAll() {
    MonotonicTime now = ProbeClock.now();
    writers.forEach((way, writer) ->
        Await.until(LIMIT, "clients write by " + way, () -> since(writer, now) >= STEADY));
  }

  private static long since(Writer writer, MonotonicTime instant) {
    return writer.commits().acknowledged().stream()
        .filter(commit -> commit.invoked().isAtLeast(instant))
        .count();
  }

  /**
   * Returns the longest time without an acknowledged write for each route, from {@code since} on.
   */
  Map<Way, Duration> outages(MonotonicTime since) {
    MonotonicTime now = ProbeClock.now();
    Map<Way, Duration> outages = new EnumMap<>(Way.class);
    writers.forEach((way, writer) ->
        outages.put(way, Outage.longest(writer.commits().acknowledged(), since, now)));
    return outages;
  }

  @Override
  public void close() {
    writers.values().forEach(Writer::close);
  }
}
