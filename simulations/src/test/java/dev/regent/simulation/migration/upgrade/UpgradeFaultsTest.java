package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.suite.Slice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills each node right after each step of an upgrade (U3, U4). Whether the next step still happens
 * is left to chance, and the assertions hold either way.
 */
@Tag("major-upgrade-faults")
class UpgradeFaultsTest extends UpgradeDeployment {

  private static final List<String> STEPS =
      List.of(
          "upgrade-started",
          "upgrade-sealed",
          "upgrade-converted",
          "upgrade-committed",
          "promoted");

  private static final Set<PosixFilePermission> OPEN = PosixFilePermissions.fromString("rwxr-xr-x");

  private Path directory;
  private int index;

  @Override
  protected void start(Path directory) throws IOException {
    this.directory = Files.setPosixFilePermissions(directory, OPEN);
    deploy(newDirectory(), VERSIONS.getFirst(), 1, A, B);
  }

  static List<Arguments> deaths() {
    return Slice.of(
        Stream.of(Victim.values())
            .flatMap(victim -> STEPS.stream().map(step -> Arguments.of(step, victim)))
            .toList());
  }

  @ParameterizedTest
  @MethodSource("deaths")
  void onePrimaryIsLeftWithEveryRow(String step, Victim role) throws IOException {
    if (index == VERSIONS.size() - 1) {
      hosts.close();
      index = 0;
      deploy(newDirectory(), VERSIONS.getFirst(), 1, A, B);
    }
    NodeId primary = awaitRedundant();
    NodeId victim = nodeOf(role, primary);
    NodeId survivor = victim.equals(W) ? primary : W;
    long steps = count(survivor, step);
    long commits = count(survivor, "upgrade-committed");
    long ends = ends(survivor);
    hosts.start(primary, "upgrade", upgradeCommand(VERSIONS.get(index + 1)) + " --yes --no-wait");
    Await.until(Launcher.WAIT_LIMIT, step, () -> count(survivor, step) > steps);
    Signals.killNode(cluster, victim);
    assertThat(Await.holds(Launcher.WAIT_LIMIT, () -> ends(survivor) > ends))
        .withFailMessage(() -> "the upgrade does not end: " + cluster.history(survivor))
        .isTrue();
    awaitWrite();
    cluster.control(victim).release();
    boolean isCommitted = count(survivor, "upgrade-committed") > commits;
    if (role == Victim.WITNESS || STEPS.indexOf(step) >= STEPS.indexOf("upgrade-committed")) {
      assertThat(isCommitted).as("the upgrade is committed").isTrue();
    }
    index += isCommitted ? 1 : 0;
    assertWhole(VERSIONS.get(index));
  }

  private Path newDirectory() throws IOException {
    return Files.setPosixFilePermissions(Files.createTempDirectory(directory, "hosts"), OPEN);
  }

  private long ends(NodeId node) {
    return count(node, "upgrade-aborted") + count(node, "upgrade-finished");
  }
}
