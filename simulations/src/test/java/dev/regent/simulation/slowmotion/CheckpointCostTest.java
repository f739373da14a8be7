package dev.regent.simulation.slowmotion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.slowmotion.SlowCluster.Roles;
import dev.regent.simulation.slowmotion.Trial.Option;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Loses one data node while the other is in a checkpoint or restartpoint of more than a minute
 * (S8). Commits must resume before that ends. With {@code -Dregent.benchmark=true}, it also
 * compares the outage with that of the same fault without a checkpoint.
 */
@Tag("process")
@Tag("slow-checkpoint")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class CheckpointCostTest {
  private static final Duration EXTRA_LIMIT = Duration.ofSeconds(1);
  private static final Duration OUTAGE_LIMIT = Duration.ofSeconds(45);
  private static final Duration SIGN_LIMIT = Duration.ofSeconds(5);
  private static final int ROUNDS = 3;

  private enum Loss {
    STANDBY(Fault.STANDBY_LOST),
    PRIMARY(Fault.PRIMARY_LOST),
    /** The successor needs the witness's confirmations, and its daemon has not started it. */
    PRIMARY_IN_PROTECTION(Fault.PRIMARY_LOST, Option.PROTECTION, Option.WITNESS_WAL);

    private final Trial trial;

    Loss(Fault fault, Option... options) {
      this.trial = new Trial(LongStep.CHECKPOINT, fault, Set.of(options));
    }
  }

  @Test
  void aLongCheckpointDoesNotProlongAnOutage(@TempDir Path directory) throws IOException {
    assumeTrue(
        PostgresBinaries.isRoot()
            && Stream.of("ip", "nft", "cc", "pgbackrest").allMatch(Shell::has),
        "this test needs root, iproute2, nftables, a C compiler and pgBackRest");
    LabSetup lab = new LabSetup("ckpt", directory.resolve("lab"), System.out::println);
    LabHosts.with(lab, CheckpointCostTest::measure);
  }

  private static boolean measure(LabHosts hosts) {
    try {
      SlowCluster cluster = new SlowCluster(hosts, false);
      cluster.start();
      try (Clients clients = new Clients(cluster)) {
        Stream.of(Loss.values()).forEach(new Outages(cluster, clients)::check);
        clients.requireEveryRow();
      }
      return true;
    } catch (IOException | SQLException failed) {
      throw new DrillFailed("the cluster cannot be set up: " + failed, failed);
    }
  }

  private record Outages(SlowCluster cluster, Clients clients) {
    void check(Loss loss) {
      Duration slow = medianOutage(loss, true);
      if (OrderedSteps.BENCHMARK) {
        assertThat(slow)
            .as("the outage in the case %s", loss)
            .isLessThanOrEqualTo(medianOutage(loss, false).plus(EXTRA_LIMIT));
      }
    }

    private Duration medianOutage(Loss loss, boolean inCheckpoint) {
      List<Duration> outages = new ArrayList<>();
      for (int round = 0; round < (OrderedSteps.BENCHMARK ? ROUNDS : 1); round++) {
        outages.add(outage(loss, inCheckpoint));
      }
      System.out.printf(
          "%s lost %s a checkpoint: %s ms%n",
          loss,
          inCheckpoint ? "during" : "without",
          outages.stream().map(Duration::toMillis).toList());
      return outages.stream().sorted().toList().get(outages.size() / 2);
    }

    private Duration outage(Loss loss, boolean inCheckpoint) {
      Roles roles = cluster.configure(loss.trial);
      NodeId lost = loss == Loss.STANDBY ? roles.standby() : roles.primary();
      NodeId survivor = loss == Loss.STANDBY ? roles.primary() : roles.standby();
      if (loss == Loss.PRIMARY_IN_PROTECTION) {
        restartDaemon(survivor);
      }
      if (inCheckpoint) {
        new StepStarter(cluster, clients, roles).checkpointOn(survivor);
      }
      cluster.hurt(lost, HostOperation.POWER_OFF);
      MonotonicTime fault = ProbeClock.now();
      Commit next =
          clients
              .nextCommit(OUTAGE_LIMIT)
              .orElseThrow(() -> new AssertionError("commits do not resume in the case " + loss));
      if (inCheckpoint) {
        assertThat(cluster.files().isDelaying(survivor, SIGN_LIMIT))
            .as("the checkpoint is still running")
            .isTrue();
      }
      cluster.files().release(survivor);
      cluster.repair();
      cluster.awaitRedundant();
      return next.acknowledged().since(fault);
    }

    private void restartDaemon(NodeId node) {
      cluster.hurt(node, HostOperation.KILL_DAEMON);
      cluster.hurt(node, HostOperation.START_DAEMON);
      // A restarted voter has no opinion about a silent primary for this long (V3).
      Await.pass(cluster.nodes().timings().watch());
      cluster.awaitRedundant();
    }
  }
}
