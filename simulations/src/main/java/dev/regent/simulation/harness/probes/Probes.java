package dev.regent.simulation.harness.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The {@link Writer}s that measure the effect of one fault, by inserting rows at a fixed interval.
 * One of them, called the client, tries all servers to find a writable one. In addition, each data
 * node has a local writer, which uses only that node's server.
 */
public final class Probes implements AutoCloseable {
  private static final Duration CLIENT_BEAT = Duration.ofMillis(20);
  private static final Duration START_LIMIT = Duration.ofSeconds(30);
  private static final int WRITERS_MAX = 10;
  private static final int STEADY_COMMITS = 25;

  private final Writer client;
  private final List<Writer> local = new ArrayList<>();

  private Probes(Places places, int number, Duration clientTimeout) {
    int first = number * WRITERS_MAX;
    this.client =
        Writer.start(
            new Writer.Plan(first, CLIENT_BEAT, places.servers(), clientTimeout),
            places.login(),
            places.client());
    for (Server server : places.servers()) {
      int id = first + local.size() + 1;
      var plan = new Writer.Plan(id, places.localBeat(), List.of(server));
      local.add(Writer.start(plan, places.login(), places.local().apply(server.node())));
    }
  }

  /**
   * The servers that the writers use, and the hosts that they run on.
   *
   * @param client creates the client's thread on its host
   * @param local creates the thread of a node's local writer
   * @param localBeat the interval between two rows of a local writer
   */
  public record Places(
      List<Server> servers,
      Login login,
      ThreadFactory client,
      Function<NodeId, ThreadFactory> local,
      Duration localBeat) {
    public Places {
      servers = List.copyOf(servers);
    }
  }

  /**
   * Starts the writers, and returns when the client writes steadily.
   *
   * @param number determines the writers' IDs, and must not be used twice with the same database
   * @throws DrillFailed if the client cannot write
   */
  public static Probes start(Places places, int number) {
    return start(places, number, Writer.ANSWER_TIMEOUT);
  }

  /** Starts the writers with a client that abandons a session after {@code clientTimeout}. */
  public static Probes start(Places places, int number, Duration clientTimeout) {
    Probes probes = new Probes(places, number, clientTimeout);
    MonotonicTime begin = ProbeClock.now();
    if (!Await.holds(START_LIMIT, () -> probes.hasWritten(begin, Optional.empty()))) {
      probes.stop();
      throw new DrillFailed("the client cannot write before the fault");
    }
    return probes;
  }

  public WriterResults clientCommits() {
    return client.commits();
  }

  /**
   * Returns whether more than {@link #STEADY_COMMITS} of the writes that the client sent since
   * {@code after} were acknowledged, by the given node or by any.
   */
  public boolean hasWritten(MonotonicTime after, Optional<NodeId> node) {
    return clientCommits().since(after, node) > STEADY_COMMITS;
  }

  /** Returns the commits of all writers, in the order of their acknowledgement. */
  public List<Commit> acknowledged() {
    return Stream.concat(Stream.of(client), local.stream())
        .flatMap(writer -> writer.commits().acknowledged().stream())
        .sorted(Comparator.comparing(Commit::acknowledged))
        .toList();
  }

  /** Stops the writers, and returns when they have all finished. */
  public void stop() {
    client.close();
    local.forEach(Writer::close);
  }

  @Override
  public void close() {
    stop();
  }
}
