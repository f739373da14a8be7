package dev.regent.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.pooler.PoolerPlan;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolerPortConflictsTest {
  private final ClusterSettings cluster =
      ((LoadResult.Loaded) ConfigLoader.load(Path.of("../config/examples/three-nodes/a.conf")))
          .cluster();

  @ParameterizedTest
  @CsvSource({
    "5430, 5432 for the PostgreSQL server",
    "7398, 7400 for messages",
    "7401, 7401 for cluster membership",
    "7479, 7480 for HTTP",
    "7481, 7481 for HTTPS",
    "7482, 7482 for regent invite",
    "9002, 9002 for the pooler",
    "15431, 15432 for restored copies",
    "25432, 25432 for online upgrades"
  })
  void aPortThatTheClusterNeedsIsNamedWithItsUse(int port, String use) {
    assertThat(conflict(port).orElseThrow()).contains("a uses port " + use);
  }

  @Test
  void thePortsNextToThoseAreFree() {
    assertThat(Stream.of(5429, 5433, 6432, 9003).flatMap(port -> conflict(port).stream()))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.2/24, the address of b", "10.0.0.100/16, the VIP of"})
  void anAddressThatTheClusterNeedsIsNamedWithItsUse(String address, String use) {
    var conflicts = new PoolerPortConflicts(cluster, _ -> Optional.empty());

    assertThat(conflicts.ofAddress(cluster.databases().getFirst().name(), address).orElseThrow())
        .contains(address + " is " + use);
  }

  @Test
  void twoDatabaseClustersCannotShareAnAddress() {
    String address = "10.0.0.101/24";
    var plan = new PoolerPlan(9000, Optional.empty(), Optional.of(address));
    var conflicts = new PoolerPortConflicts(cluster, _ -> Optional.of(plan));

    assertThat(conflicts.ofAddress(cluster.databases().getFirst().name(), address)).isEmpty();
    assertThat(conflicts.ofAddress(new DatabaseName("other"), address).orElseThrow())
        .contains("is the pooler's address of");
  }

  private Optional<String> conflict(int port) {
    return new PoolerPortConflicts(
            cluster, _ -> Optional.of(new PoolerPlan(9000, Optional.empty())))
        .of(cluster.databases().getFirst().name(), new PoolerPlan(port, Optional.empty()));
  }
}
