package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A test cluster on this machine, in which each node and each client has a network namespace as its
 * host. It exists for the duration of one task, which runs on a client's host. Everything is
 * removed when the task ends or this process is told to exit.
 */
public final class Lab {
  private final ClusterShape shape;
  private final LabHosts stage;
  private final LocalCluster cluster;
  private Optional<InstalledHosts> installed = Optional.empty();

  private Lab(ClusterShape shape, LabHosts stage, LocalCluster cluster) {
    this.shape = shape;
    this.stage = stage;
    this.cluster = cluster;
  }

  public ClusterShape shape() {
    return shape;
  }

  public Network network() {
    return stage.network();
  }

  public LocalCluster cluster() {
    return cluster;
  }

  /** Returns the hosts, if Regent is installed on them from a package. */
  public Optional<InstalledHosts> installed() {
    return installed;
  }

  /**
   * Builds a lab, runs a task on it, and removes it.
   *
   * @throws CannotStart if the lab cannot be built or does not become ready
   */
  public static <T> T with(LabSetup site, ClusterShape shape, Function<Lab, T> work)
      throws IOException {
    Optional<HostImage> image = HostImage.of(site);
    return LabHosts.with(
        site,
        shape.topology(site.id()),
        stage -> {
          PostgresBinaries programs = image.map(HostImage::programs).orElseGet(stage::programs);
          ClusterPlan plan = shape.plan(stage.network().topology(), stage.place(), programs);
          LocalCluster cluster = new LocalCluster(plan, site.say());
          stage.endFirst(cluster::close);
          return new Lab(shape, stage, cluster).begin(image, work);
        });
  }

  private <T> T begin(Optional<HostImage> image, Function<Lab, T> work) {
    try {
      switch (shape.disk()) {
        case SHARED -> {}
        case SMALL -> Disks.mount(cluster.plan().place(), shape.servers());
        case STALLABLE -> Disks.mountFiles(cluster.plan().place(), shape.servers());
      }
      if (image.isPresent()) {
        installed = Optional.of(InstalledHosts.make(cluster.plan(), image.get()));
        cluster.start(true, installed.get());
      } else {
        cluster.start(true);
      }
    } catch (IOException failed) {
      throw new CannotStart("cannot use the lab's files: " + failed.getMessage(), failed);
    }
    cluster.awaitReady();
    shape.zones().ofNodes().entrySet().stream()
        .filter(node -> !shape.spares().contains(node.getKey()))
        .forEach(node -> putInZone(node.getKey(), node.getValue()));
    installed.ifPresentOrElse(cluster::startSpares, cluster::startSpares);
    return work.apply(this);
  }

  /**
   * Assigns the node to a zone. It retries, because the command is refused while the coordinator
   * changes.
   */
  private void putInZone(NodeId node, Zone zone) {
    Map<String, Object> fields = Map.of("node", node.name(), "zone", zone.name());
    Await.until(
        Duration.ofMinutes(1),
        node + " is in its zone",
        () -> cluster.ask(node, "set-node", fields).isAccepted());
  }

  /** Keeps the files until the next lab with this ID starts or the lab is taken down. */
  public void keepFiles() {
    stage.keepFiles();
  }

  /** Stops and removes the remains of a lab with this ID, and returns whether there were any. */
  public static boolean clean(LabSetup site) throws IOException {
    return LabHosts.clean(site);
  }
}
