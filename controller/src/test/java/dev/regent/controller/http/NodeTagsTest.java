package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeTags;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests how a node's tags appear to load balancers and to Patroni's tools. */
class NodeTagsTest {
  private static final Optional<Duration> NO_DELAY = Optional.empty();

  private static RunningServer server;

  @BeforeAll
  static void start() {
    server = new RunningServer();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void aTagFilterMatchesOnceTheTagIsSet() {
    server.access.become(Samples.tagged(NodeTags.NONE), Reports.standby(), 100);
    assertThat(code("/replica?tag_region=eu")).isEqualTo(503);
    assertThat(code("/replica?tag_nosync=true")).isEqualTo(503);

    server.access.become(Samples.tagged(tags(true, true, false, false)), Reports.standby(), 100);
    assertThat(code("/replica?tag_nosync=true")).isEqualTo(200);
    assertThat(code("/replica?tag_nosync=true&tag_noloadbalance=true")).isEqualTo(503);
    assertThat(server.get("/patroni").json().get("tags").toString())
        .isEqualTo("{\"nofailover\":true,\"nosync\":true}");
  }

  @Test
  void theReplicaCheckFailsForANodeWithoutReadsOrInMaintenance() {
    for (NodeTags tags :
        List.of(tags(false, false, true, false), tags(false, false, false, true))) {
      server.access.become(Samples.tagged(tags), Reports.standby(), 100);
      assertThat(code("/replica")).isEqualTo(503);
      assertThat(code("/health")).isEqualTo(200);
    }
  }

  @Test
  void aCascadingStandbyShowsItsUpstreamAsPatroniDoes() {
    NodeTags following =
        new NodeTags(
            false, false, false, false, Optional.of(Samples.A), NO_DELAY, Optional.empty());
    server.access.become(Samples.tagged(following), Reports.standby(), 100);
    assertThat(server.get("/patroni").json().get("tags").toString())
        .isEqualTo("{\"replicatefrom\":\"a\"}");
    assertThat(code("/replica?tag_replicatefrom=a")).isEqualTo(200);
    assertThat(code("/replica?tag_replicatefrom=c")).isEqualTo(503);
  }

  @Test
  void aDelayedStandbyServesOnlyReadersThatNameALagLimit() {
    NodeTags delayed =
        new NodeTags(
            false,
            false,
            false,
            false,
            Optional.empty(),
            Optional.of(Duration.ofHours(1)),
            Optional.empty());
    server.access.become(Samples.tagged(delayed), Reports.standby(), 100);
    assertThat(code("/replica")).isEqualTo(503);
    assertThat(code("/read-only")).isEqualTo(503);
    assertThat(code("/replica?lag=1GB")).isEqualTo(200);
    assertThat(code("/health")).isEqualTo(200);
  }

  private static NodeTags tags(
      boolean neverPrimary, boolean neverSynchronous, boolean noReaders, boolean maintenance) {
    return new NodeTags(
        neverPrimary,
        neverSynchronous,
        noReaders,
        maintenance,
        Optional.empty(),
        NO_DELAY,
        Optional.empty());
  }

  private static int code(String path) {
    return server.get(path).code();
  }
}
