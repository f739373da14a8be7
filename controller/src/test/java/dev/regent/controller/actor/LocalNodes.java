package dev.regent.controller.actor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.SettingsHash;
import dev.regent.config.settings.local.JournalSettings;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The nodes of one cluster in this JVM, with real sockets and real journals. */
final class LocalNodes implements AutoCloseable {
  /** If the membership loses its majority while it forms, it starts again, which takes 20 s. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final Path directory;
  private final ClusterSettings cluster;
  private final Supplier<ClusterSettings> latest;
  private final Function<NodeId, Optional<MemberTls>> tls;
  private final Map<NodeId, Running> running = new TreeMap<>();

  private record Running(ClusterSystem system, Journal journal) {}

  LocalNodes(Path directory, ClusterSettings cluster, Function<NodeId, Optional<MemberTls>> tls) {
    this(directory, cluster, () -> cluster, tls);
  }

  /** Creates nodes that reread their settings from {@code latest} while they run. */
  LocalNodes(
      Path directory,
      ClusterSettings cluster,
      Supplier<ClusterSettings> latest,
      Function<NodeId, Optional<MemberTls>> tls) {
    this.directory = directory;
    this.cluster = cluster;
    this.latest = latest;
    this.tls = tls;
  }

  void startAll() {
    List.of(Clusters.A, Clusters.B, Clusters.W).forEach(this::start);
    await(() -> leader().isPresent());
  }

  void start(NodeId node) {
    Path file = directory.resolve(node.name()).resolve("ledger.sqlite");
    Journal journal = Journal.open(new JournalSettings.Sqlite(file.toString()));
    ClusterSystem system = ClusterSystem.start(setup(node, journal));
    system.join();
    running.put(node, new Running(system, journal));
  }

  ClusterSetup setup(NodeId node, Journal journal) {
    return new ClusterSetup(
        cluster,
        SettingsHash.of(cluster),
        node,
        journal,
        directory.resolve(node.name()),
        "machine-" + node,
        Clusters::now,
        Instant::now,
        new Random(),
        latest,
        tls.apply(node),
        _ -> KeeperLink.NONE);
  }

  void stop(NodeId node) {
    Running ended = Objects.requireNonNull(running.remove(node));
    ended.system.close();
    ended.journal.close();
  }

  /** Returns any running node. */
  NodeId any() {
    return running.keySet().iterator().next();
  }

  ClusterSystem system(NodeId node) {
    return Objects.requireNonNull(running.get(node)).system;
  }

  VoterState state(NodeId node) {
    return system(node).view(Clusters.ORDERS).state().orElseThrow();
  }

  /** What Akka Cluster has told the voter of {@code observer}. */
  Membership membership(NodeId observer) {
    return state(observer).observations().membership();
  }

  boolean areAllUp(NodeId observer) {
    return Stream.of(Clusters.A, Clusters.B, Clusters.W)
        .allMatch(node -> membership(observer).state(node) == Membership.State.UP);
  }

  /** The leader that all running nodes name, if they name the same. */
  Optional<NodeId> leader() {
    List<Optional<NodeId>> named =
        running.values().stream()
            .map(one -> one.system.view(Clusters.ORDERS).state())
            .map(state -> state.flatMap(VoterState::leader))
            .distinct()
            .toList();
    return named.size() == 1 ? named.getFirst() : Optional.empty();
  }

  static void await(BooleanSupplier condition) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as("it came true in time").isLessThan(end);
      try {
        Thread.sleep(5);
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }
}
