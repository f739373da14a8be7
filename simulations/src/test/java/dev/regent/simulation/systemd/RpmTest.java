package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Installs, upgrades and removes the RPM, and runs {@code regent drill} in between. The machines
 * are Debian, with PostgreSQL moved to the places that the PostgreSQL project's RPMs use.
 */
@Tag("rpm")
class RpmTest extends PackagedCluster {
  private static final String RED_HAT_LAYOUT =
      """
      set -e
      pg_dropcluster --stop 17 main
      systemctl disable --now postgresql
      mkdir -p /usr/pgsql-17
      mv /usr/lib/postgresql/17/bin /usr/pgsql-17
      ln -s /usr/lib/postgresql/17/lib /usr/pgsql-17/lib
      ln -sf /usr/pgsql-17/bin/psql /usr/bin/psql
      rm -r /var/lib/postgresql /etc/postgresql
      install -d -m 700 -o postgres -g postgres /var/lib/pgsql
      usermod -d /var/lib/pgsql postgres
      %s/usr/pgsql-17/bin/initdb --data-checksums -D /var/lib/pgsql/17/data
      cat >/usr/lib/systemd/system/postgresql-17.service <<'END'
      [Service]
      Type=notify
      User=postgres
      Environment=PGDATA=/var/lib/pgsql/17/data/
      ExecStart=/usr/pgsql-17/bin/postgres -D ${PGDATA}
      KillMode=mixed
      KillSignal=SIGINT
      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable --now postgresql-17
      """
          .formatted(AS_POSTGRES);

  /** The machines' other packages are not in the database of rpm. */
  private static final String RPM = "rpm --nodeps ";

  private static final String POSTMASTER = "head -1 /var/lib/pgsql/regent/orders/postmaster.pid";
  private static final String DRILL = "regent drill --user app --dbname postgres";

  private Path first;
  private Path next;

  @Override
  SystemdHosts bootHosts(Topology topology, Path directory) throws IOException {
    return SystemdHosts.bootWithAdministrationTools(topology, directory, System.out::println);
  }

  @Override
  protected void start(Path directory) throws IOException {
    require("rpmbuild", "rpm");
    require("rpmlint", "rpmlint");
    first = Packages.currentRpm();
    next =
        rpm(
            "regent.rpm.next",
            directory,
            List.of("SOURCE_DATE_EPOCH=" + (Instant.now().getEpochSecond() + 1)));
    boot("rpm", List.of(A, B), directory);
    List.of(A, B).forEach(node -> hosts.run(node, RED_HAT_LAYOUT));
  }

  private static Path rpm(String property, Path directory, List<String> environment)
      throws IOException {
    return Packages.named(property).isPresent()
        ? Packages.named(property).get()
        : Packages.buildInto(directory.resolve(property), environment, "rpm");
  }

  @Test
  @Order(1)
  void rpmlintFindsNothing() {
    String filters = ROOT.resolve("node-agent/src/package/rpm/rpmlint.toml").toString();
    List<String> command = List.of("rpmlint", "--config", filters, next.toString());

    assertThat(Shell.run("rpmlint", command, "", Launcher.COMMAND_LIMIT))
        .contains("0 errors, 0 warnings");
    assertThat(Shell.run(List.of("rpm", "--query", "--list", "--package", next.toString())))
        .contains("/usr/share/man/man1/regent.1.gz");
  }

  @Test
  @Order(2)
  void installingEnablesTheServiceAndNamesTheNextStep() throws IOException {
    for (NodeId node : machines().reversed()) {
      copyClassArchiveOfTheWitness(node);
      hosts.copy(first, node, "regent.rpm");
      assertThat(hosts.run(node, RPM + "--install regent.rpm")).contains("regent setup");
      assertThat(hosts.run(node, "systemctl is-enabled regent")).contains("enabled");
    }
  }

  @Test
  @Order(3)
  void doctorNamesTheServiceAndThePortsThatAreInTheWay() {
    hosts.run(
        A,
        """
        set -e
        cp -r /usr/share/regent/examples/three-nodes trial
        sed -i 's/10[.]0[.]0[.]\\([12]\\) /192.0.2.1\\1 /' trial/cluster.conf
        sed -i 's/10.0.0.3/192.0.2.31/' trial/cluster.conf
        sed -i '/vip {/d' trial/cluster.conf
        cat >trial/a.conf <<END
        include required("cluster.conf")
        regent.self = a
        regent.node.state-directory = /root/trial/state
        regent.node.postgres = [{database = orders, data-directory = /var/lib/pgsql/17/data}]
        END
        mkdir -p trial/state/secrets
        umask 077
        for role in regent regent_repl regent_rewind; do
          head -c 24 /dev/urandom | base64 >trial/state/secrets/$role.password
        done
        echo "regent.cluster.security.keys { $(regent key --config trial/a.conf)
          b = \\"$(echo b | sha256sum | cut -c-64)\\"
          w = \\"$(echo w | sha256sum | cut -c-64)\\" }" >>trial/a.conf
        """);
    String findings = hosts.attempt(A, "regent doctor --config trial/a.conf").output();
    assertThat(findings).contains("in /usr/pgsql-17/bin", "systemctl disable --now postgresql-17");

    String advice =
        findings.lines().filter(line -> line.contains("firewall-cmd")).findAny().orElseThrow();
    hosts.run(A, advice.substring(advice.indexOf("firewall-cmd")));
    assertThat(hosts.attempt(A, "regent doctor --config trial/a.conf").output())
        .containsPattern("ok +firewalld .*5432/tcp, 7400/tcp, 7401/tcp, 7480/tcp.*7400/udp");
  }

  @Test
  @Order(4)
  void adoptAndReleaseKnowTheService() {
    String dropIn = "/etc/systemd/system/postgresql-17.service.d/regent.conf";
    hosts.run(A, AS_POSTGRES + "psql -c \"ALTER SYSTEM SET listen_addresses = '*'\"");
    hosts.run(A, "systemctl restart postgresql-17 && regent adopt --config trial/a.conf");
    assertThat(hosts.run(A, "cat " + dropIn)).contains("/var/lib/pgsql/17/data/standby.signal");

    hosts.run(A, "regent release --config trial/a.conf && test ! -e " + dropIn);
    hosts.run(A, "systemctl restart postgresql-17");
  }

  @Test
  @Order(5)
  void setupReplacesTheService() {
    String ports = "--add-port={5432,7400-7401,7480-7482}/tcp --add-port=7400/udp";
    machines().forEach(node -> hosts.run(node, "firewall-cmd " + ports));
    setUp();
    admitClients();

    assertThat(query(B, "SHOW data_directory")).isEqualTo("/var/lib/pgsql/regent/orders");
    assertThat(hosts.attempt(B, "systemctl is-enabled postgresql-17").output())
        .contains("disabled");
  }

  @Test
  @Order(6)
  void aDrillNeedsADataNodeAConfirmationAndAWorkingLogin() {
    assertRefused(hosts.attempt(W, DRILL + " --yes"), "run the command on a data node");
    assertRefused(hosts.attempt(A, DRILL + " --url b:7480"), "cannot test another cluster");
    assertRefused(hosts.attempt(A, "REGENT_URL=127.0.0.1:1 " + DRILL), "not confirmed");
    assertRefused(hosts.attempt(A, DRILL + " --yes"), "permission denied for schema public");
    assertThat(hosts.run(A, "regent history")).doesNotContain("switchover");
  }

  @Test
  @Order(7)
  void aDrillMeasuresThreeFaultsAndLeavesTheClusterAsItWas() {
    query(A, "GRANT CREATE ON SCHEMA public TO app");
    String report = hosts.run(A, DRILL, "y\n");
    System.out.println(report);

    for (String fault : List.of("switchover", "postmaster-killed", "node-lost")) {
      assertThat(report)
          .containsPattern("(?m)^%s +\\d+[.]\\d\\d s +[1-9]\\d* +0 +b$".formatted(fault));
    }
    assertThat(hosts.run(A, "regent status")).contains("a is the primary, redundant");
    assertThat(query(A, "SELECT to_regclass('regent_drill')")).isEmpty();
  }

  @Test
  @Order(7)
  void aDrillCountsARowThatDisappears() {
    query(A, "GRANT CREATE ON SCHEMA public TO app");
    var drill = inBackground(A, DRILL + " --yes --json", "");
    String delete = "DELETE FROM regent_drill WHERE id = (SELECT min(id) FROM regent_drill)";
    hosts.awaitOutput(W, throughVip(delete + " RETURNING 'deleted'"), "deleted");

    assertThat(drill).failsWithin(Launcher.COMMAND_LIMIT);
    assertThat(hosts.run(A, "cat background.log")).containsOnlyOnce("\"lostRows\":1");
  }

  @Test
  @Order(8)
  void upgradingStopsNothing() throws IOException {
    String postmaster = hosts.run(B, POSTMASTER);
    String before = hosts.run(B, "regent version");
    hosts.copy(next, B, "regent.rpm");

    assertThat(hosts.run(B, RPM + "--upgrade regent.rpm")).contains("PostgreSQL keep running");
    assertThat(hosts.run(B, "regent version")).isNotEqualTo(before);
    assertThat(hosts.run(B, "ls /usr/lib/regent/releases").lines()).hasSize(2);
    assertThat(hosts.run(B, POSTMASTER)).isEqualTo(postmaster);
    hosts.run(B, "systemctl is-enabled regent && systemctl restart regent");
    hosts.awaitOutput(B, "regent status", "a is the primary, redundant");
  }

  @Test
  @Order(9)
  void removingLeavesPostgresqlRunningButStopsAWitness() {
    List.of(A, W).forEach(this::unmountBorrowedVersions);
    assertThat(hosts.run(A, RPM + "--erase regent")).contains("PostgreSQL runs here");
    assertThat(hosts.run(A, "systemctl is-active regent")).startsWith("active");
    writeRow();

    hosts.run(W, RPM + "--erase regent");
    assertRefused(hosts.attempt(W, "systemctl is-active regent"), "inactive");
    assertThat(hosts.attempt(W, "ls -d /usr/lib/regent").code()).isNotZero();
    hosts.run(W, "test -e /etc/regent/node.conf && test -e /var/lib/regent/journal.sqlite");
  }
}
