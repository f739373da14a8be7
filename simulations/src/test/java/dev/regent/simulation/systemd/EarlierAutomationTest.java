package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the Ansible roles and the examples of earlier releases against today's package. */
@Tag("ansible")
class EarlierAutomationTest extends PackagedCluster {
  private static final NodeId CONTROL = new NodeId("control");
  private static final List<String> RELEASES =
      List.of(Packages.RELEASE_0_3, Packages.PREVIOUS_RELEASE);

  @Override
  SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return SystemdHosts.bootWithAdministrationTools(topology, directory, System.out::println);
  }

  @Override
  protected void start(Path directory) throws IOException {
    boot("earlier", List.of(A, B, C, CONTROL), directory);
    String key =
        hosts.run(CONTROL, "ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/*.pub");
    for (NodeId node : machines()) {
      hosts.run(node, "systemctl disable --now firewalld; : >/etc/apt/sources.list");
      hosts.write(node, ".ssh/authorized_keys", key);
    }
    hosts.copy(Packages.current(), CONTROL, "regent.deb");
    for (String release : RELEASES) {
      String extract =
          "git -C \"$0\" archive --prefix=$1/ $1 config/ansible config/examples | tar -xC \"$2\"";
      Shell.run(
          List.of(
              "sh",
              "-c",
              extract,
              ROOT.toString(),
              release,
              hosts.file(CONTROL, "/root").toString()));
    }
  }

  @Test
  @Order(1)
  void theOldestRoleCreatesACluster() {
    play(Packages.RELEASE_0_3, "a\nb", "");

    assertThat(hosts.run(W, "regent status")).contains("a is the primary, redundant");
  }

  @Test
  @Order(2)
  void theOldestRoleAddsAStandbyAndDistributesTheSharedFile() {
    play(Packages.RELEASE_0_3, "a\nb\nc", "");

    awaitStreamingToC();
    assertThat(List.of(A, B, W))
        .map(node -> hosts.run(node, "cat " + CLUSTER_FILE))
        .containsOnly(hosts.run(C, "cat " + CLUSTER_FILE));
  }

  @Test
  @Order(3)
  void thePreviousRoleReplacesAMachine() {
    hosts.run(
        C,
        "systemctl stop regent && rm -r /etc/regent/* /var/lib/regent/*"
            + " /var/lib/postgresql/regent");
    hosts.awaitOutput(W, "regent status", "c is silent");

    play(Packages.PREVIOUS_RELEASE, "a\nb\nc", "-e regent_replace=c");

    awaitStreamingToC();
  }

  @Test
  @Order(4)
  void theExamplesFindTheirKeysPathsAndMetrics() throws IOException {
    String primary = "http://%s:7480".formatted(hosts.address(A));
    String metrics = curlWithBody(primary + "/metrics");
    for (String release : RELEASES) {
      Path examples = hosts.file(CONTROL, "/root/%s/config/examples".formatted(release));
      for (String file :
          List.of(
              "three-nodes/a",
              "three-nodes/w",
              "moving/containers",
              "moving/keepalived",
              "moving/opengauss",
              "moving/patroni",
              "moving/plain")) {
        assertThat(ConfigLoader.load(examples.resolve(file + ".conf")))
            .isInstanceOf(LoadResult.Loaded.class);
      }
      assertThat(found("httpchk OPTIONS (\\S+)", examples.resolve("clients/haproxy.cfg")))
          .map(path -> curl("-X OPTIONS " + primary + path))
          .containsOnly("200");
      assertThat(metrics)
          .contains(found("\\b(regent_[a-z_]+)", examples.resolve("monitoring/regent-alerts.yml")));
    }
  }

  private static List<String> found(String pattern, Path file) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(file))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private void awaitStreamingToC() {
    hosts.awaitOutput(A, psql("SELECT application_name FROM pg_stat_replication"), "^c$");
  }

  private void play(String release, String dataNodes, String options) {
    hosts.write(
        CONTROL,
        "inventory",
        """
        [regent_data]
        %s
        [regent_witness]
        w
        [all:vars]
        ansible_user=root
        ansible_python_interpreter=/usr/bin/python3
        regent_package=/root/regent.deb
        regent_database=orders
        """
            .formatted(dataNodes));
    hosts.run(
        CONTROL,
        "env ANSIBLE_HOST_KEY_CHECKING=no ANSIBLE_PIPELINING=yes ansible-playbook -i inventory"
            + " %s/config/ansible/site.yml %s".formatted(release, options));
  }
}
