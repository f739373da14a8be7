package dev.regent.simulation.liveness;

import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.node.VoterHost;
import java.time.Duration;
import java.util.Optional;

/**
 * Simulates one row of the {@link CutTable}, which combines a partial network failure of three
 * nodes with a leader and a primary. It sets up that leader and primary, cuts the network, and
 * waits for the cluster to recover while the network stays cut.
 */
public final class CutRun {
  /**
   * The maximum delay of a message to or from the {@link Cut#third() third node}, in the rows in
   * which that node is slow. If one link is cut, the third node is the one at neither end of it.
   */
  static final Duration SLOW = Duration.ofMillis(300);

  private static final Duration STEP = Duration.ofMillis(20);

  /** How long the cluster must stay healthy, so that a pending election or suspicion would show. */
  private static final Duration STEADY = Duration.ofSeconds(6);

  private static final Duration ORDER_LIMIT = Duration.ofSeconds(5);
  private static final String BY = "the table";

  private final CutTable.Row row;
  private final Cluster cluster;

  private CutRun(CutTable.Row row, Cluster cluster) {
    this.row = row;
    this.cluster = cluster;
  }

  /**
   * The result of one row.
   *
   * @param settled the time from the cut until a primary acknowledged writes and kept doing so
   *     until the end of the run; empty if there was no such primary, or the leader's decisions did
   *     not reach it
   * @param primary the primary at the end
   * @param leader the leader at the end
   * @param missing the condition that was not met at the end
   */
  public record Result(
      CutTable.Row row,
      Optional<Duration> settled,
      Optional<NodeId> primary,
      Optional<NodeId> leader,
      Optional<String> missing) {}

  /** Runs a row, and checks every invariant after every event. */
  public static Result of(CutTable.Row row) {
    CutRun run = new CutRun(row, Cluster.settled(WorldSettings.usual(1)));
    run.begin();
    return run.play();
  }

  /** Moves the primary and the leader to the nodes that the row names. */
  private void begin() {
    if (!cluster.primary().equals(row.primary())) {
      cluster.ask(new Command.Switchover(Optional.of(row.primary()), false, BY));
      cluster.expectPrimary(row.primary(), Duration.ofSeconds(30)).settle();
    }
    if (!cluster.leader().equals(row.leader())) {
      handOver(cluster.leader());
    }
  }

  /**
   * Makes the row's leader win an election. It delivers to that node, in the current leader's name,
   * the message with which a leader asks a successor to stand for election (R7).
   */
  private void handOver(NodeId leader) {
    VoterState state = cluster.node(leader).voter().flatMap(VoterHost::state).orElseThrow();
    cluster
        .node(row.leader())
        .receive(
            new Envelope(
                state.setup().database().name(),
                Optional.of(cluster.state().formation()),
                leader,
                row.leader(),
                new Message.HandOver(state.replica().promised())));
    cluster.until(
        row.leader() + " leads",
        Duration.ofSeconds(5),
        () -> cluster.world().leader().filter(now -> now.id().equals(row.leader())).isPresent());
  }

  private Result play() {
    long cutAt = cluster.world().now();
    row.cut().make(cluster);
    if (row.slow()) {
      slow();
    }
    Optional<Long> since = Optional.empty();
    Optional<String> missing = Optional.of("nothing happened");
    long end = cutAt + Nanos.of(CutTable.BOUND.plus(STEADY));
    while (cluster.world().now() < end) {
      cluster.runFor(STEP);
      missing = missing();
      if (missing.isPresent()) {
        since = Optional.empty();
      } else if (since.isEmpty()) {
        since = Optional.of(cluster.world().now());
      }
    }
    if (missing.isEmpty()) {
      missing = disobedient();
    }
    Optional<Long> well = missing.isPresent() ? Optional.empty() : since;
    return new Result(
        row,
        well.map(at -> Duration.ofNanos(at - cutAt)),
        cluster.holder(),
        cluster.world().leader().map(node -> node.id()),
        missing);
  }

  private void slow() {
    NodeId third = row.cut().third();
    cluster.world().nodes().stream()
        .map(node -> node.id())
        .filter(other -> !other.equals(third))
        .forEach(other -> {
          cluster.world().sim().network().link(third, other).delaying(Nanos.MILLI, Nanos.of(SLOW));
          cluster.world().sim().network().link(other, third).delaying(Nanos.MILLI, Nanos.of(SLOW));
        });
  }

  private Optional<String> missing() {
    World world = cluster.world();
    if (world.leader().isEmpty()) {
      return Optional.of("no leader");
    }
    if (!(cluster.state().phase() instanceof Phase.Primary primary)) {
      return Optional.of("phase " + cluster.state().phase());
    }
    NodeId holder = primary.holder().node();
    if (!world.server(holder).isOpenPrimary()) {
      return Optional.of(holder + " is not open");
    }
    return world.now() - world.lastAcknowledged() > Nanos.SECOND
        ? Optional.of("no write was acknowledged for a second")
        : Optional.empty();
  }

  /**
   * Checks that the leader's decisions reach the primary, by ordering a pause. Returns a problem
   * unless the primary's agent is paused within {@link #ORDER_LIMIT}.
   */
  private Optional<String> disobedient() {
    cluster.ask(new Command.Pause(BY));
    long end = cluster.world().now() + Nanos.of(ORDER_LIMIT);
    while (cluster.world().now() < end) {
      cluster.runFor(STEP);
      if (obeys()) {
        return Optional.empty();
      }
    }
    return Optional.of("what the leader commits does not reach the primary");
  }

  private boolean obeys() {
    return cluster
        .node(cluster.primary())
        .agent()
        .flatMap(agent -> agent.state())
        .filter(agent -> agent.paused())
        .isPresent();
  }
}
