package dev.regent.simulation.harness.hosts;

import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/**
 * A running cell on hosts of its own. It is there for the time of some work, which runs on a
 * client's host; then, and when this process is told to end, everything is removed.
 */
public final class Lab {
  private final ClusterShape shape;
  private final LabHosts stage;
  private final LocalCluster cell;
  private Optional<InstalledHosts> installed = Optional.empty();

  private Lab(ClusterShape shape, LabHosts stage, LocalCluster cell) {
    this.shape = shape;
    this.stage = stage;
    this.cell = cell;
  }

  public ClusterShape shape() {
    return shape;
  }

  public Network network() {
    return stage.network();
  }

  public LocalCluster cell() {
    return cell;
  }

  /** The hosts, where Regent is installed on them from a package. */
  public Optional<InstalledHosts> installed() {
    return installed;
  }

  /**
   * Builds a lab, does some work on it, and removes it.
   *
   * @throws CannotStart when it cannot be built, or does not become ready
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
          LocalCluster cell = new LocalCluster(site.secured() ? plan.withKeys() : plan, site.say());
          stage.endFirst(cell::close);
          return new Lab(shape, stage, cell).begin(image, work);
        });
  }

  private <T> T begin(Optional<HostImage> image, Function<Lab, T> work) {
    try {
      switch (shape.disk()) {
        case SHARED -> {}
        case SMALL -> Disks.mount(cell.plan().place(), shape.servers());
        case STALLABLE -> Disks.mountFiles(cell.plan().place(), shape.servers());
      }
      if (image.isPresent()) {
        installed = Optional.of(InstalledHosts.make(cell.plan(), image.get()));
        cell.start(true, installed.get());
      } else {
        cell.start(true);
      }
    } catch (IOException failed) {
      throw new CannotStart("cannot use the lab's files: " + failed.getMessage(), failed);
    }
    cell.awaitReady();
    installed.ifPresentOrElse(cell::startSpares, cell::startSpares);
    return work.apply(this);
  }

  /** The files are to stay until the next lab of this id, or until it is told to be down. */
  public void keepFiles() {
    stage.keepFiles();
  }

  /** Ends and removes what a lab of this id has left; gives whether there was anything. */
  public static boolean clean(LabSetup site) throws IOException {
    return LabHosts.clean(site);
  }
}
