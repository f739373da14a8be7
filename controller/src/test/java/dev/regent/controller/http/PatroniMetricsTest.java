package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.ServerInfo;
import dev.regent.protocol.state.Phase;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The metrics that dashboards and alerts for Patroni read. */
class PatroniMetricsTest {
  private static final String[] OF_THE_SERVER = {
    "postmaster_start_time",
    "postgres_server_version",
    "postgres_in_archive_recovery",
    "xlog_replayed_timestamp",
    "xlog_paused"
  };

  @AutoClose private final RunningServer server = new RunningServer();

  @BeforeEach
  void describeTheServer() {
    server.access.serverInfo =
        Optional.of(
            new ServerInfo(170002, Samples.AT, true, Optional.of(Samples.AT.plusSeconds(9)), true));
  }

  @Test
  void aStandbyExportsEveryMetricOfPatroniExceptThoseOfFailsafeMode() {
    long before = Instant.now().getEpochSecond();

    Map<String, String> metrics = standby(Reports.standby(), 100);

    assertThat(metrics)
        .hasSize(24)
        .containsEntry("postgres_state", "5")
        .containsEntry("postgres_server_version", "170002")
        .containsEntry("postmaster_start_time", "1767323045.678")
        .containsEntry("xlog_replayed_timestamp", "1767323054.678")
        .containsEntry("xlog_paused", "1")
        .containsEntry("postgres_in_archive_recovery", "0")
        .containsEntry("cluster_unlocked", "0");
    assertThat(Long.parseLong(metrics.get("dcs_last_seen"))).isGreaterThanOrEqualTo(before);
  }

  @Test
  void onlyAStandbyReplays() {
    assertThat(standby(Reports.standby().notStreaming(), 100))
        .containsEntry("postgres_in_archive_recovery", "1");

    server.access.become(Samples.primary(), Reports.primary(), 100);

    assertThat(metrics())
        .containsEntry("postgres_in_archive_recovery", "0")
        .containsEntry("xlog_replayed_timestamp", "0");
  }

  @Test
  void aStoppedServerHasZerosAsInPatroni() {
    Map<String, String> metrics = standby(Reports.standby().with(PostgresStatus.STOPPED), 100);

    assertThat(metrics).containsEntry("postgres_state", "12");
    assertThat(OF_THE_SERVER).allSatisfy(name -> assertThat(metrics).containsEntry(name, "0"));
  }

  @Test
  void anUnknownValueIsNeverAHealthyOne() {
    assertThat(standby(Reports.standby(), 60_000))
        .containsEntry("postgres_state", "-1")
        .containsEntry("postgres_running", "0")
        .doesNotContainKeys(OF_THE_SERVER)
        .doesNotContainKey("pending_restart");
    assertThat(standby(Reports.standby().with(PostgresStatus.UNRESPONSIVE), 100))
        .containsEntry("postgres_state", "14")
        .doesNotContainKeys(OF_THE_SERVER);

    server.access.become(Samples.unformed(Samples.A));

    assertThat(metrics()).containsEntry("cluster_unlocked", "1").doesNotContainKey("is_paused");
  }

  @Test
  void aClusterWithoutAPrimaryIsUnlockedAlthoughItHasAMajority() {
    server.access.become(voter(Samples.B, new Phase.Vacant()), Reports.standby(), 100);

    assertThat(metrics()).containsEntry("cluster_unlocked", "1");
    assertThat(server.get("/patroni").json().path("cluster_unlocked").asBoolean()).isTrue();
  }

  @Test
  void thePriorityIsZeroOnlyForANodeThatIsNeverPromoted() {
    assertThat(standby(Reports.standby(), 100)).containsEntry("failover_priority", "100");

    server.access.become(
        Samples.tagged(
            new NodeTags(
                true, false, false, false, Optional.empty(), Optional.empty(), Optional.empty())));

    assertThat(metrics()).containsEntry("failover_priority", "0");
  }

  private Map<String, String> standby(Reports report, long ageMillis) {
    server.access.become(voter(Samples.B, Samples.PRIMARY_ON_A), report, ageMillis);
    return metrics();
  }

  private static VoterState voter(NodeId self, Phase phase) {
    return Samples.voter(
        self, Samples.following(Optional.of(Samples.W), 100), phase, Samples.healthyBoard());
  }

  private Map<String, String> metrics() {
    return Pattern.compile("(?m)^patroni_(\\w+)\\{scope=\"orders\",name=\"\\w\"} (\\S+)$")
        .matcher(server.get("/metrics").body())
        .results()
        .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
  }
}
