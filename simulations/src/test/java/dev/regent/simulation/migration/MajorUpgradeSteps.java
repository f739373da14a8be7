package dev.regent.simulation.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An upgrade in place under load, as docs/operations/major-upgrades.md describes it. */
@Tag("major-upgrade")
abstract class MajorUpgradeSteps extends UpgradeDeployment {
  private static final String FILE =
      "stat -c %i data/$(" + "psql -XAt -U postgres -c \"SELECT pg_relation_filepath('large')\")";

  private final int from;
  private final int to;
  private final int megabytes;
  private final List<NodeId> nodes;

  MajorUpgradeSteps(int from, int to, int megabytes, List<NodeId> nodes) {
    this.from = from;
    this.to = to;
    this.megabytes = Integer.getInteger("regent.megabytes", megabytes);
    this.nodes = nodes;
  }

  @Override
  protected void start(Path directory) throws IOException {
    deploy(directory, from, megabytes, nodes.toArray(NodeId[]::new));
  }

  @Test
  @Order(1)
  void eachObstacleIsNamedAndThePrimaryKeepsRunning() {
    String postmaster = postmaster(A);
    assertThat(refusal("regent upgrade-postgres --yes --bin-directory /nowhere --to " + to))
        .contains("/nowhere");
    assertThat(refusal(upgradeCommand(from) + " --yes")).contains("not newer");
    query(
        A,
        "CREATE FUNCTION lost() RETURNS int LANGUAGE sql AS 'SELECT 1';"
            + " UPDATE pg_proc SET probin = '/opt/lost.so' WHERE proname = 'lost'");
    assertThat(refusal(upgradeCommand(to) + " --yes")).contains("/opt/lost.so");
    query(A, "DROP FUNCTION lost");
    assertThat(postmaster(A)).isEqualTo(postmaster);
  }

  @Test
  @Order(2)
  void theCheckPredictsThePauseAndChangesNothing() {
    String postmaster = postmaster(A);
    assertThat(hosts.run(A, upgradeCommand(to) + " --check"))
        .contains("write pause of about", "nothing was changed");
    assertThat(postmaster(A)).isEqualTo(postmaster);
  }

  @Test
  @Order(3)
  void everyNodeKeepsItsFilesAndHasAllTheData() {
    List<String> files = dataNodes.stream().map(node -> hosts.run(node, FILE)).toList();
    String start = query(A, "SELECT now()");
    System.out.println(hosts.run(A, upgradeCommand(to) + " --yes 2>&1"));
    assertWhole(to);
    System.out.printf(
        "%d to %d with %d MB: writes paused for %s%n",
        from,
        to,
        megabytes,
        query(
            A,
            ("SELECT max(gap) FROM (SELECT at - lag(at) OVER (ORDER BY id) AS gap"
                    + " FROM written WHERE at > '%s') gaps")
                .formatted(start)));
    assertThat(dataNodes).map(node -> hosts.run(node, FILE)).as("inodes").isEqualTo(files);
    assertThat(query(A, "SELECT count(*) FROM pg_stats WHERE tablename = 'elsewhere'"))
        .isEqualTo("2");
    assertThat(
            query(
                A,
                "SELECT name FROM pg_available_extensions"
                    + " WHERE installed_version <> default_version"))
        .isEmpty();
    assertThat(query(A, "SHOW work_mem")).isEqualTo("7MB");
    query(A, "INSERT INTO scratch VALUES (2)");
    dataNodes.forEach(this::amcheck);
  }

  @Test
  @Order(4)
  void aFailoverWorks() {
    Signals.killNode(cluster, A);
    awaitWrite();
    cluster.control(A).release();
    assertWhole(to);
    NodeId primary = awaitRedundant();
    assertThat(primary).isNotEqualTo(A);
    query(primary, "INSERT INTO scratch VALUES (3)");
    amcheck(primary);
  }

  private void amcheck(NodeId node) {
    hosts.run(
        node,
        binaries(to)
            + "/pg_amcheck -h /var/run/postgresql -U postgres --heapallindexed"
            + " --exclude-relation='scratch*' postgres");
  }

  private String refusal(String command) {
    String output = hosts.run(A, command + " 2>&1; echo \"exit $?\"");
    assertThat(output).contains("nothing was changed", "exit 1");
    return output;
  }
}
