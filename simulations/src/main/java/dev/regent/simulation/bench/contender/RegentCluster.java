package dev.regent.simulation.bench.contender;

import dev.regent.agent.keeper.PermitFile;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonStart;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A Regent cluster that is secured as {@code regent setup} does it, with node keys and TLS. */
public final class RegentCluster implements Contender {
  private final LabHosts stage;
  private final LocalCluster cluster;
  private final Optional<DaemonStart> release;

  /** Runs the given release, or else this checkout. */
  public RegentCluster(LabHosts stage, ComparedSystem system, Optional<DaemonStart> release) {
    this.stage = stage;
    this.release = release;
    ClusterPlan plan =
        stage.plan(terms(system.level(), system.mode())).withSettings(system.serverSettings());
    this.cluster = new LocalCluster(plan, said -> {});
  }

  private static ClusterPlan.Terms terms(Level level, Replicated mode) {
    Profile profile =
        switch (level) {
          case DEFAULT -> Profile.DEFAULT;
          case FAST -> Profile.FAST;
          case LAN -> Profile.LAN;
        };
    return switch (mode) {
      case SYNC -> ClusterPlan.Terms.usual(profile);
      case ASYNC -> new ClusterPlan.Terms(profile, ProtectionMode.PERFORMANCE, 1, List.of(), false);
    };
  }

  @Override
  public void start() {
    try {
      if (release.isPresent()) {
        cluster.start(true, release.get());
      } else {
        cluster.start(true);
      }
    } catch (IOException failed) {
      throw new CannotStart("a file of Regent's cluster: " + failed.getMessage(), failed);
    }
    cluster.awaitReady();
  }

  @Override
  public List<Server> servers() {
    return cluster.servers();
  }

  @Override
  public Login client() {
    return cluster.client();
  }

  @Override
  public Login superuser() {
    return cluster.superuser();
  }

  @Override
  public List<Long> daemon(NodeId node) {
    return cluster.control(node).daemon().stream().toList();
  }

  @Override
  public void restartDaemon(NodeId node) {
    // The cluster's supervisor restarts the daemon.
  }

  @Override
  public void switchover(NodeId from, NodeId to) {
    CommandAnswer answer = cluster.switchover(to);
    if (!answer.isAccepted()) {
      throw new DrillFailed("the switchover was refused: " + answer.text());
    }
  }

  @Override
  public Optional<String> missing() {
    Optional<ClusterStatus> status = cluster.status();
    if (status.isEmpty()) {
      return Optional.of("no majority answers");
    }
    List<String> missing = new ArrayList<>(status.get().missing());
    missing.addAll(status.get().unsettled());
    return missing.isEmpty() && status.get().redundant()
        ? Optional.empty()
        : Optional.of("%s %s".formatted(status.get().phase(), missing));
  }

  @Override
  public void hold(NodeId node) {
    cluster.control(node).hold();
  }

  @Override
  public void release(NodeId node) {
    // As after a real reboot, remove the VIP and the lease permit that the former guard left
    // behind.
    stage.forgetVip(node);
    Path run = cluster.plan().node(node).files().run().resolve(ClusterPlan.DATABASE);
    try {
      PermitFile.deleteFromSharedMemory(run);
      Files.deleteIfExists(run.resolve("permit"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    cluster.control(node).release();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
