package dev.regent.simulation.migration;

import static dev.regent.simulation.migration.Deployment.A;
import static dev.regent.simulation.migration.Deployment.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.CheckoutHosts;
import dev.regent.simulation.harness.hosts.Topology;
import java.io.IOException;
import java.util.List;

/** The keepalived of the data nodes a and b, in the configurations that people commonly write. */
public record Keepalived(Deployment deployment) {
  public static final String SCRIPT = "/etc/keepalived/check_pg.sh";
  static final String IS_PRIMARY = "/etc/keepalived/is-primary";

  /** A check script runs every two seconds, and only lowers the priority when it fails. */
  public static final String CHECKING =
      """
      vrrp_script check_pg {
        script "%s"
        interval 2
        weight -5
        fall 2
        rise 1
      }
      """
          .formatted(SCRIPT);

  public static final String TRACKING = "track_script {\n check_pg\n }";
  public static final String NOTIFYING = "notify_master \"%s\"".formatted(SCRIPT);

  static final String FILE =
      """
      ! Configuration File for keepalived
      global_defs {
        router_id %s
        script_user root
      }
      %s
      vrrp_instance VI_1 {
        state BACKUP
        interface eth0
        virtual_router_id 51
        priority %d
        advert_int 1
        authentication {
          auth_type PASS
          auth_pass 1111
        }
        virtual_ipaddress {
          192.0.2.100/24
        }
        %s
      }
      """;

  private CheckoutHosts hosts() {
    return deployment.hosts;
  }

  /** Writes a file with more sections, and with more lines in its VRRP instance. */
  public void configure(NodeId node, String sections, String instance) {
    write(node, FILE.formatted(node, sections, node.equals(A) ? 100 : 95, instance));
  }

  public void write(NodeId node, String text) {
    hosts().write(node, "/etc/keepalived/keepalived.conf", text);
  }

  public void writeScript(NodeId node, String path, String text) {
    hosts().run(node, "cat >%s && chmod 755 %1$s".formatted(path), text);
  }

  /** Starts keepalived with a promoting script, which these parts of its file call. */
  public void startPromoting(String sections, String instance) {
    String inRecovery = deployment.psql("SELECT pg_is_in_recovery()");
    String script =
        """
        #!/bin/bash
        if ip address show | grep -q %s && [ "$(%s)" = t ]; then
          su postgres -c "%s/pg_ctl promote -D %s"
        fi
        """
            .formatted(Topology.VIP, inRecovery, deployment.bin, Deployment.DATA);
    for (NodeId node : deployment.dataNodes) {
      writeScript(node, SCRIPT, script);
      configure(node, sections, instance);
    }
    start("");
  }

  /** Takes the script out of the configuration, on the standby first. */
  public void stopPromoting() {
    for (NodeId node : List.of(B, A)) {
      configure(node, "", "");
      reload(node);
    }
  }

  /** Starts keepalived with a check that only asks PostgreSQL whether it is the primary. */
  void startAsking() {
    for (NodeId node : List.of(A, B)) {
      writeScript(node, SCRIPT, askingScript());
      configure(
          node,
          "vrrp_script check_pg {\n script \"%s\"\n interval 5\n }".formatted(SCRIPT),
          "nopreempt\n unicast_src_ip %s\n unicast_peer {\n %s\n }\n %s"
              .formatted(hosts().address(node), hosts().address(deployment.other(node)), TRACKING));
    }
    start("");
  }

  String askingScript() {
    return "#!/bin/bash\nPATH=%s/bin:$PATH\n[ \"$(%s)\" = f ]\n"
        .formatted(Deployment.DISK, deployment.psql("SELECT pg_is_in_recovery()"));
  }

  /** Node a has the address before keepalived starts on b, whose script could promote otherwise. */
  public void start(String options) {
    for (NodeId node : List.of(A, B)) {
      hosts().start(node, "keepalived", "keepalived --dont-fork --log-console " + options);
      deployment.awaitVipOn(A);
    }
  }

  /** Installs the example files, with which the address follows Regent's primary. */
  public void followRegent() throws IOException {
    for (NodeId node : List.of(A, B)) {
      writeScript(node, IS_PRIMARY, Deployment.example("keepalived/is-primary"));
      write(
          node,
          Deployment.example("keepalived/keepalived.conf")
              .replace(hosts().address(A), hosts().address(node)));
      reload(node);
    }
  }

  public void reload(NodeId node) {
    hosts().run(node, "kill -HUP $(<keepalived.pid)");
  }

  /** An orderly stop would remove the address. */
  public void kill() {
    for (NodeId node : List.of(B, A)) {
      hosts().run(node, "kill -KILL -- -$(<keepalived.pid)");
    }
    assertThat(deployment.hasVip(A)).as("a has the VIP").isTrue();
  }
}
