package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.suite.FaultRunner;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Migrates an openGauss pair whose keepalived calls {@code gs_ctl failover}, and injects faults.
 * The servers are the stand-in of node-agent/src/test/opengauss, and not openGauss itself.
 */
@Tag("moving")
class OpenGaussMigrationTest extends Deployment {
  private static final int PORT = 26000;
  private static final String GAUSS =
      AS_POSTGRES + "env GAUSSHOME=%s/app %1$s/app/bin/".formatted(DISK);
  private static final String GS_CTL = GAUSS + "gs_ctl %s -D " + DATA;
  static final String SETTINGS =
      """
      port = 26000
      listen_addresses = '0.0.0.0'
      unix_socket_directory = '/run/postgresql'
      application_name = 'dn_%s'
      most_available_sync = on
      replconninfo1 = 'localhost=%s localport=26011 remotehost=%s remoteport=26011'
      """;
  static final String VIRTUAL_SERVER =
      """
      virtual_server 192.0.2.100 26000 {
        real_server %s 26000 {
          notify_down /etc/keepalived/failoverdb.sh
          TCP_CHECK {
            connect_timeout 10
          }
        }
      }
      """;
  private static final String FAILOVER =
      """
      #!/bin/bash
      su - omm -c "gs_ctl failover -D /run/disk/data"
      su - omm -c "gs_om -t refreshconf"
      """;

  private final Keepalived keepalived = new Keepalived(this);
  private FaultRunner faults;
  private String originalPostmaster;

  @Override
  protected void start(Path directory) throws IOException {
    require("keepalived", "keepalived");
    boot(directory, A, B);
    usePort(PORT);
    bin = DISK + "/app/bin";
    for (NodeId node : dataNodes) {
      hosts.run(node, "cp -r '%s' app".formatted(ROOT.resolve("node-agent/src/test/opengauss")));
      hosts.run(node, "install -d -o postgres -m 700 data");
    }
    hosts.run(A, GAUSS + "gs_initdb -D " + DATA + " --nodename=dn");
    hosts.run(A, "cat >>data/pg_hba.conf", "host all all 192.0.2.0/24 trust\n");
    for (NodeId node : dataNodes) {
      hosts.run(
          node,
          "cat >>data/postgresql.conf && chown postgres data/postgresql.conf",
          SETTINGS.formatted(node, hosts.address(node), hosts.address(other(node))));
      keepalived.writeScript(node, "/etc/keepalived/failoverdb.sh", FAILOVER);
      keepalived.configure(node, VIRTUAL_SERVER.formatted(hosts.address(node)), "");
    }
    hosts.run(A, GS_CTL.formatted("start -M primary"));
    hosts.run(B, GS_CTL.formatted("build"));
    // keepalived's checker would need IPVS in the kernel.
    keepalived.start("--vrrp");
    originalPostmaster = postmaster(A);
    configure(VIP_SETTING, "engine = opengauss");
    faults = closeLater(new FaultRunner(cluster));
  }

  @Override
  public String psql(String sql) {
    return "psql -XAtq -p %d -U postgres -c \"%s\"".formatted(PORT, sql);
  }

  @Test
  @Order(1)
  void adoptNamesTheScriptThatPromotes() {
    assertRefused(hosts.attempt(A, "regent adopt"), "failoverdb.sh, which promotes");
  }

  @Test
  @Order(2)
  void regentTakesOverWithoutARestart() {
    keepalived.kill();
    takeOver();
    assertThat(postmaster(A)).isEqualTo(originalPostmaster);
  }

  @Test
  @Order(3)
  void survivesAKilledServer() {
    faults.failOver("gaussdb killed", this::killServer, _ -> {});
  }

  private void killServer(NodeId node) {
    hosts.run(node, "kill -KILL " + postmaster(node));
  }

  @Test
  @Order(4)
  void theNewPrimaryRefreshesTheConfiguration() {
    hosts.await(B, "test -e /run/regent/orders/postgres/refreshed");
  }

  @Test
  @Order(5)
  void anOldPrimaryThatIsStartedByHandAfterAPowerCutIsNotWritable() {
    faults.failOver(
        "power cut",
        node -> {
          hosts.disableDaemon(node);
          faults.operation(HostOperation.POWER_OFF).accept(node);
        },
        node -> {
          faults.operation(HostOperation.POWER_ON).accept(node);
          hosts.run(node, GS_CTL.formatted("start -M primary"));
          assertThat(faults.isWritable(node)).isFalse();
          hosts.enableDaemon(node);
        });
  }

  @Test
  @Order(6)
  void survivesAnIsolatedPrimary() {
    faults.run("silent-drop");
  }

  @Test
  @Order(7)
  void switchesOver() {
    faults.failOver("regent switchover", node -> hosts.run(node, "regent switchover"), _ -> {});
  }

  @Test
  @Order(8)
  void theOldPrimaryServesAgainIfThePromotionOnlyClaimsSuccess() {
    NodeId primary = awaitRedundant();
    hosts.write(other(primary), "fault", "failover-lies\n");
    killServer(primary);
    hosts.awaitOutput(A, "regent history", "could not be promoted");
    faults.awaitWrites();
    boolean serves = faults.isWritable(primary);
    hosts.run(other(primary), "rm fault");
    assertThat(awaitRedundant()).isEqualTo(primary);
    assertThat(serves).isTrue();
  }

  @Test
  @Order(9)
  void noRowThroughTheVipIsLost() {
    faults.assertNoRowIsLost();
  }

  @Test
  @Order(10)
  void releaseLeavesPlainReplication() {
    faults.close();
    release();
  }
}
