package dev.regent.simulation.slowmotion;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.Rows;
import dev.regent.simulation.harness.probes.Writer;
import dev.regent.simulation.untidy.UntidyWorkload;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Predicate;

/**
 * Writes rows for a cluster's whole life. One client has a host of its own and tries both servers.
 * Each data node has another, which no cut separates from its server, and which waits for a commit
 * for as long as that takes.
 */
final class Clients implements AutoCloseable {
  private static final Duration BEAT = Duration.ofMillis(100);
  private static final Duration LOCAL_PATIENCE = Duration.ofMinutes(1);
  private static final Duration REPLAY_LIMIT = Duration.ofSeconds(30);

  private final List<Writer> writers = new ArrayList<>();
  private final List<Server> servers;
  private final Login login;
  private final UntidyWorkload untidy;

  Clients(SlowCluster cluster) throws SQLException {
    untidy = UntidyWorkload.on(cluster.nodes(), cluster.hosts().clientThreads());
    servers = cluster.nodes().servers();
    login = cluster.nodes().client();
    start(servers, Writer.ANSWER_TIMEOUT, cluster.hosts().clientThreads());
    servers.forEach(
        server -> start(List.of(server), LOCAL_PATIENCE, cluster.hosts().threads(server.node())));
  }

  private void start(List<Server> targets, Duration patience, ThreadFactory host) {
    writers.add(
        Writer.start(new Writer.Plan(writers.size(), BEAT, targets, patience), login, host));
  }

  UntidyWorkload untidy() {
    return untidy;
  }

  /** Returns a commit that begins from now on and is acknowledged within the limit. */
  Optional<Commit> nextCommit(Duration limit) {
    MonotonicTime now = ProbeClock.now();
    return await(limit, commit -> commit.invoked().isAtLeast(now));
  }

  /** Returns whether a server acknowledges a commit within the limit, even one that waits now. */
  boolean isAcknowledgedBy(NodeId node, Duration limit) {
    MonotonicTime now = ProbeClock.now();
    return await(limit, one -> one.where().node().equals(node) && one.acknowledged().isAtLeast(now))
        .isPresent();
  }

  private Optional<Commit> await(Duration limit, Predicate<Commit> wanted) {
    return Await.holds(limit, () -> latest(wanted).isPresent()) ? latest(wanted) : Optional.empty();
  }

  private Optional<Commit> latest(Predicate<Commit> wanted) {
    return writers.stream().flatMap(one -> one.commits().last().stream()).filter(wanted).findAny();
  }

  /** Checks that both servers have every row that has been acknowledged so far. */
  void requireEveryRow() {
    AcknowledgedRows rows = new AcknowledgedRows();
    writers.forEach(writer -> rows.add(writer.commits().acknowledged()));
    for (Server server : servers) {
      Await.result(
          REPLAY_LIMIT,
          "%s has all %d acknowledged rows".formatted(server.node(), rows.count()),
          () -> missing(rows, server),
          String::isEmpty);
    }
  }

  private String missing(AcknowledgedRows rows, Server server) {
    try {
      int count = rows.missingIn(Rows.of(server, login));
      return count == 0 ? "" : count + " ARE LOST";
    } catch (SQLException failed) {
      return failed.toString();
    }
  }

  @Override
  public void close() {
    writers.forEach(Writer::close);
    untidy.close();
  }
}
