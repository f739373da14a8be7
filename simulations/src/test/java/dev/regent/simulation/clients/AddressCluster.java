package dev.regent.simulation.clients;

import static org.junit.jupiter.api.Assumptions.abort;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.CannotStart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Function;

/** A secured cluster with virtual addresses, on hosts of its own. */
record AddressCluster(LabHosts hosts, LocalCluster cluster) {
  static final NodeId CLIENT = new NodeId("c1");
  static final Duration LIMIT = Duration.ofMinutes(2);

  static <T> T with(Path directory, ClusterPlan.Vip vip, Function<AddressCluster, T> work)
      throws IOException {
    return with(directory, vip, _ -> {}, work);
  }

  /** Changes the hosts' networks with {@code wiring} before the cluster starts. */
  static <T> T with(
      Path directory,
      ClusterPlan.Vip vip,
      Consumer<LabHosts> wiring,
      Function<AddressCluster, T> work)
      throws IOException {
    try {
      LabHosts.check();
    } catch (CannotStart missing) {
      abort(String.valueOf(missing.getMessage()));
    }
    LabSetup setup = new LabSetup("moved", directory.resolve("lab"), System.out::println);
    return LabHosts.with(
        setup,
        hosts -> {
          wiring.accept(hosts);
          return work.apply(start(hosts, vip));
        });
  }

  private static AddressCluster start(LabHosts hosts, ClusterPlan.Vip vip) {
    ClusterPlan usual = hosts.plan(ClusterPlan.Terms.usual(Profile.DEFAULT));
    var plan =
        new ClusterPlan(
            usual.place(),
            usual.programs(),
            usual.terms(),
            Optional.of(vip),
            usual.nodes(),
            usual.settings(),
            Optional.of("all"),
            List.of(),
            true,
            List.of());
    LocalCluster cluster = new LocalCluster(plan, System.out::println);
    hosts.endFirst(cluster::close);
    try {
      cluster.start(false);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    cluster.awaitReady();
    RedundancyWatch.awaitCalm(cluster, LIMIT);
    return new AddressCluster(hosts, cluster);
  }

  NodeId primary() {
    return cluster.status().flatMap(ClusterStatus::primary).orElseThrow();
  }

  /** Starts work whose sockets are on a host. */
  <T> Future<T> on(NodeId host, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    hosts.threads(host).newThread(task).start();
    return task;
  }

  /** No client receives a FIN or a reset from the lost machine. */
  void lose(NodeId node) {
    cluster.control(node).hold();
    hosts.setCarrier(node, false);
    hosts.killAll(node);
  }
}
