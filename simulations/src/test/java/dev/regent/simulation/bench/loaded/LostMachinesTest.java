package dev.regent.simulation.bench.loaded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.run.LoadedSeries;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Loses the primary's machine twenty times in a row under the load of {@code regent bench loaded}.
 * The properties {@code regent.rounds}, {@code regent.scale} and {@code regent.seconds} shorten it.
 */
@Tag("process")
@Tag("lost-machines")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@Timeout(value = 3, unit = TimeUnit.HOURS)
class LostMachinesTest {
  @Test
  void everyLostMachineComesBackAsAStandbyWithNoRowMissing(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    assumeTrue(
        PostgresBinaries.isRoot() && Shell.has("ip") && Shell.has("nft"),
        "this test needs root, iproute2 and nftables");
    LoadedPlan plan =
        new LoadedPlan(
            Integer.getInteger("regent.scale", LoadedPlan.SCALE),
            Integer.getInteger("regent.seconds", LoadedPlan.SECONDS),
            Integer.getInteger("regent.rounds", 20),
            List.of(LoadedFault.MACHINE_LOST));
    String id = "lost" + System.getProperty("regent.postgresql", "");
    List<LoadedRound> rounds = new ArrayList<>();

    LoadedSeries.run(
        new LabSetup(id, directory.resolve("lab"), System.out::println),
        Product.REGENT,
        plan,
        round -> {
          System.out.println(round.line());
          assertThat(round.problems()).as(round.line()).isEmpty();
          assertThat(round.figures().orElseThrow().rejoining())
              .as("the way back of a machine that has unsent WAL")
              .isNotEqualTo(Rejoining.FOLLOWED);
          rounds.add(round);
        });

    assertThat(rounds).hasSize(plan.runs());
  }
}
