package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.suite.FaultRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs tools that were made for Patroni against Regent: vip-manager, check_patroni, Prometheus. */
@Tag("moving-tools")
class PatroniToolsTest extends Deployment {
  private static final int OK = 0;
  private static final int CRITICAL = 2;
  private static final int UNKNOWN = 3;
  private static final String CONFIG_CHANGED =
      "cluster_config_has_changed --state-file config.state";
  private static final String TIMELINE_CHANGED = "node_tl_has_changed --state-file timeline.state";
  private static final List<String> ON_EVERY_NODE =
      List.of(
          "cluster_has_leader",
          "cluster_is_in_maintenance",
          "cluster_has_scheduled_action",
          "node_is_alive",
          "cluster_has_replica --critical 1:1 --sync-critical 1:1 --max-lag 10MB",
          "cluster_node_count --critical 2:2 --healthy-critical 2:2");

  private FaultRunner faults;

  @Override
  protected void start(Path directory) throws IOException {
    bootWithPatroni(directory);
    startPlainReplication();
    configure("mode = availability", SOCKET_SETTING);
    takeOver();
    for (String file : List.of("prometheus.yml", "regent-alerts.yml")) {
      hosts.write(
          CLIENT,
          file,
          example("monitoring/" + file).replaceAll("interval: \\d+s", "interval: 1s"));
    }
    hosts.start(
        CLIENT,
        "prometheus",
        "prometheus --config.file prometheus.yml --storage.tsdb.path samples"
            + " --web.listen-address 127.0.0.1:9090");
    admitCheckPatroni();
  }

  /** Follows the steps in docs/monitoring.md. */
  private void admitCheckPatroni() {
    hosts.run(CLIENT, "check_patroni --endpoints %s node_is_primary".formatted(url(A)));
    hosts.run(
        CLIENT,
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650"
            + " -subj /CN=nagios -keyout nagios.key -out nagios.pem");
    hosts.write(CLIENT, "authority.pem", hosts.run(A, "regent security authority"));
    hosts.write(A, "nagios.pem", hosts.run(CLIENT, "cat nagios.pem"));
    check(UNKNOWN, A, "cluster_has_leader");
    hosts.run(A, "regent token create nagios --role reader --certificate nagios.pem");
  }

  @Test
  @Order(1)
  void vipManagerPutsTheAddressOnThePrimary() {
    for (NodeId node : dataNodes) {
      hosts.start(
          node,
          "vip-manager",
          ("vip-manager --ip %s --netmask 24 --interface eth0 --dcs-type patroni --dcs-endpoints %s"
                  + " --trigger-key /leader --trigger-value 200")
              .formatted(Topology.VIP, url(node)));
    }
    awaitVipOn(A);
    faults = closeLater(new FaultRunner(cluster));
  }

  /** A first check has nothing to compare with, which check_patroni reports as a change. */
  @Test
  @Order(2)
  void checkPatroniRemembersTheConfigurationAndTheTimeline() {
    check(CRITICAL, A, CONFIG_CHANGED + " --save");
    check(CRITICAL, A, TIMELINE_CHANGED + " --save");
    check(OK, A, TIMELINE_CHANGED);
  }

  @Test
  @Order(3)
  void theToolsSeeTheRoles() {
    checkRoles();
  }

  @Test
  @Order(4)
  void vipManagerFollowsASwitchover() {
    faults.run("switchover");
  }

  @Test
  @Order(5)
  void theToolsSeeTheSwitchover() {
    check(CRITICAL, A, TIMELINE_CHANGED);
    checkRoles();
  }

  @Test
  @Order(6)
  void theSwitchoverRaisesNoAlert() {
    assertThat(hosts.run(CLIENT, prometheus("ALERTS{alertstate=\"firing\"}")))
        .contains("\"result\":[]");
  }

  @Test
  @Order(7)
  void vipManagerFollowsAFailover() {
    faults.run("silent-drop");
  }

  @Test
  @Order(8)
  void theToolsSeeTheFailover() {
    checkRoles();
    awaitSample("ALERTS{alertname=\"RegentFailover\", alertstate=\"firing\"}");
  }

  @Test
  @Order(9)
  void checkPatroniSeesAPause() {
    hosts.run(A, "regent pause");
    check(CRITICAL, A, "cluster_is_in_maintenance");
    hosts.run(A, "regent resume");
  }

  @Test
  @Order(10)
  void checkPatroniSeesASettingThatNeedsARestart() {
    hosts.run(A, "regent settings set shared_buffers=48MB");
    check(CRITICAL, A, CONFIG_CHANGED);
    hosts.await(CLIENT, checkPatroni(A, "node_is_pending_restart") + "; [ $? = 2 ]");
  }

  @Test
  @Order(11)
  void noRowThroughTheVipIsLost() {
    faults.assertNoRowIsLost();
  }

  private void checkRoles() {
    NodeId primary = awaitRedundant();
    NodeId standby = other(primary);
    dataNodes.forEach(node -> ON_EVERY_NODE.forEach(service -> check(OK, node, service)));
    for (String service : List.of("node_is_primary", "node_is_leader")) {
      check(OK, primary, service);
      check(CRITICAL, standby, service);
    }
    check(OK, standby, "node_is_replica --is-sync");
    check(OK, standby, "node_is_replica --max-lag 10MB");
    check(CRITICAL, primary, "node_is_replica");
    check(OK, primary, "node_is_pending_restart");
    check(OK, primary, "node_patroni_version --patroni-version 4.1.0");
    check(OK, primary, CONFIG_CHANGED);
    awaitSample("regent_primary{instance=\"%s:7480\"} == 1".formatted(hosts.address(primary)));
    awaitSample("sum(patroni_primary) == 1 and sum(up) == 3");
    awaitSample("count(patroni_postgres_state == 5 and patroni_postmaster_start_time > 0) == 2");
    awaitSample("count(time() - patroni_dcs_last_seen < 30) == 2");
  }

  private void check(int code, NodeId node, String service) {
    Shell.Result result = hosts.attempt(CLIENT, checkPatroni(node, service));
    assertThat(result.code()).as("%s of %s: %s", service, node, result.output()).isEqualTo(code);
  }

  private String checkPatroni(NodeId node, String service) {
    return "check_patroni --timeout 30 -e https://%s:7481 --ca_file authority.pem"
            .formatted(hosts.address(node))
        + " --cert_file nagios.pem --key_file nagios.key "
        + service;
  }

  private String url(NodeId node) {
    return "http://%s:7480".formatted(hosts.address(node));
  }

  private void awaitSample(String query) {
    hosts.awaitOutput(CLIENT, prometheus(query), "\"value\"");
  }

  private static String prometheus(String query) {
    return "curl -sS -m 20 127.0.0.1:9090/api/v1/query --data-urlencode 'query=%s'"
        .formatted(query);
  }
}
