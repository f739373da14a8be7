package dev.regent.simulation.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary's machine or its newest data is lost after {@code regent stop} (H6). */
@Tag("orderly-stop")
class StoppedClusterTest extends WatchedCluster {
  @Override
  protected void start(Path directory) throws IOException {
    boot(directory, A, B);
    startCluster("autovacuum = off");
  }

  @Test
  @Order(1)
  void theStandbyTakesOverOnceThePrimaryIsConfirmedToBeOff() throws IOException {
    NodeId lost = primary;
    NodeId standby = other(lost);
    String confirm = "regent confirm-fenced --node " + lost;
    hosts.run(W, "regent stop --yes");
    assertThat(hosts.attempt(W, confirm).code()).as("the primary still reports").isNotZero();
    cluster.nodes().forEach(this::powerOff);
    hosts.powerOn(W);
    hosts.powerOn(standby);
    hosts.awaitOutput(W, "regent start", confirm);

    assertThat(hosts.run(W, confirm)).contains(standby + " is the primary");

    application.awaitWrites();
    hosts.powerOn(lost);
    awaitHealthy();
    assertThat(primary).isEqualTo(standby);
  }

  @Test
  @Order(2)
  void theStandbyTakesOverFromAPrimaryThatHasGoneBack() throws IOException {
    NodeId old = primary;
    hosts.run(W, "regent stop --yes");
    hosts.run(old, "cp -a data snapshot");
    hosts.run(W, "regent start");
    awaitHealthy();
    assertThat(primary).isEqualTo(old);
    hosts.run(W, "regent stop --yes");
    Path disk = hosts.disk(old);
    Files.move(disk.resolve("data"), disk.resolve("newest"));
    Files.move(disk.resolve("snapshot"), disk.resolve("data"));

    assertThat(hosts.run(W, "regent start")).contains(other(old) + " is the primary");

    awaitHealthy();
  }
}
