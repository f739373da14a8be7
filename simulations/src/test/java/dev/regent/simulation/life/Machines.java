package dev.regent.simulation.life;

import static dev.regent.simulation.systemd.PackagedCluster.A;
import static dev.regent.simulation.systemd.PackagedCluster.B;
import static dev.regent.simulation.systemd.PackagedCluster.C;
import static dev.regent.simulation.systemd.PackagedCluster.W;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.SystemdHosts;
import dev.regent.simulation.suite.OrderedSteps;
import dev.regent.simulation.suite.RealisticDatabase;
import dev.regent.simulation.systemd.PackagedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Installs the cluster as an operator would: with separate volumes, encrypted backups, the pooler
 * and the realistic database.
 *
 * @param file Regent's package
 * @param password that of the roles admin and shop_app, and of the repository
 */
record Machines(PackagedCluster setup, SystemdHosts hosts, Path file, String password) {
  /** The cluster starts with the first version, and each upgrade goes to the next. */
  static final List<Integer> VERSIONS =
      Optional.ofNullable(Integer.getInteger("regent.postgresql"))
          .map(first -> Stream.of(first, 16, 17).filter(it -> it >= first).distinct().toList())
          .orElse(List.of(13, 16, 17));

  /** The machines have this version's package. */
  static final int PACKAGED = 17;

  static final String DATA = "/srv/data/orders";
  static final String REPOSITORY = "/srv/shared/backups";
  static final String NODE_FILE = "/etc/regent/node.conf";
  static final String RULES =
      "local all postgres peer\nhost all admin,shop_app 192.0.2.0/24 scram-sha-256\n";

  /** Returns the versions that the machines get from {@code .ci/postgresql}. */
  static List<Integer> fetchedVersions() {
    return VERSIONS.stream().filter(major -> major != PACKAGED).toList();
  }

  static String binaries(int major) {
    String fetched =
        System.getenv().getOrDefault("REGENT_POSTGRESQL_ROOTS", "/var/cache/regent/postgresql");
    return "%s/%d/bin".formatted(major == PACKAGED ? "/usr/lib/postgresql" : fetched, major);
  }

  static String setupOptions(int major) {
    return "--data-directory %s --bin-directory %s".formatted(DATA, binaries(major));
  }

  void install() throws IOException {
    setup.use(hosts);
    hosts.cutPower(C);
    setup.install(file, W);
    prepare(List.of(A, B));
    setup.setUp(setupOptions(VERSIONS.getFirst()));
    if (!OrderedSteps.BENCHMARK) {
      // A stall of a busy machine must not cause a failover.
      hosts.await(A, "regent set-profile relaxed");
    }
  }

  void configure(LifePlan plan) {
    hosts.run(A, "install -d -o postgres " + REPOSITORY);
    hosts.run(A, "cat >rules; regent hba set rules", RULES);
    hosts.run(
        A,
        "xargs -d '\\n' regent settings set wal_level=logical max_wal_senders=16"
            + " shared_buffers=32MB",
        String.join(
            "\n", Stream.concat(RealisticDatabase.settings().stream(), plan.settings()).toList()));
    fill();
    if (!plan.untidiness().hasOwnArchive()) {
      hosts.run(
          A,
          "cat >options; regent backup setup --no-restart --options-file options --repository "
              + REPOSITORY,
          "repo1-bundle=y\ncompress-type=lz4\nrepo1-cipher-pass=" + password);
    }
    hosts.run(A, "regent stop --yes");
    List.of(A, B).forEach(this::moveWal);
    hosts.run(A, "regent start && regent pooler enable");
  }

  private void fill() {
    String psql = "sudo -iu postgres psql -Xq -v ON_ERROR_STOP=1 -h /run/regent/orders/postgres";
    RealisticDatabase.on(hosts, A, psql).build("online=true", "tablespace=/srv/cold/orders");
    hosts.run(
        A,
        psql + " shop",
        """
        CREATE ROLE admin LOGIN SUPERUSER PASSWORD '%1$s';
        ALTER ROLE shop_app PASSWORD '%1$s';
        SET ROLE shop_owner;
        %2$s;
        """
            .formatted(password, Commits.TABLE));
  }

  /** Gives new machines their volumes and the package. */
  void prepare(List<NodeId> nodes) throws IOException {
    nodes.forEach(node -> hosts.run(node, "systemctl disable postgresql pgbouncer"));
    hosts.addVolumes(nodes, "/srv/data", "/srv/wal", "/srv/cold");
    for (NodeId node : nodes) {
      hosts.run(node, "install -d -o postgres -m 700 /srv/cold/orders");
      setup.writeHostNames(node);
      setup.install(file, node);
    }
  }

  /** Moves a stopped server's WAL to its volume. */
  void moveWal(NodeId node) {
    hosts.run(
        node,
        "cd %s && mv pg_wal /srv/wal/orders && sudo -u postgres ln -s /srv/wal/orders pg_wal"
            .formatted(DATA));
  }

  void assertUsesItsVolumes(NodeId node) {
    assertThat(
            hosts
                .run(node, "cd %s && df --output=target . pg_wal/ pg_tblspc/*/".formatted(DATA))
                .lines()
                .skip(1))
        .as("the volumes of data, WAL and tablespace on %s", node)
        .containsExactly("/srv/data", "/srv/wal", "/srv/cold");
  }
}
