package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An upgrade in place under load, as docs/operations/major-upgrades.md describes it. */
@Tag("major-upgrade")
abstract class MajorUpgradeSteps extends UpgradeDeployment {
  private static final Pattern PREDICTION = Pattern.compile("write pause of about ([\\d.]+) ");
  private static final int MAX_EXTRA_SECONDS = 3;

  private final int from;
  private final int to;
  private final int megabytes;
  private final List<NodeId> nodes;

  MajorUpgradeSteps(int from, int to, int megabytes, List<NodeId> nodes) {
    this.from = from;
    this.to = Integer.getInteger("regent.to", to);
    this.megabytes = Integer.getInteger("regent.megabytes", megabytes);
    this.nodes = nodes.subList(0, Integer.getInteger("regent.dataNodes", nodes.size()));
  }

  @Override
  protected void start(Path directory) throws IOException {
    deploy(directory, from, megabytes, nodes.toArray(NodeId[]::new));
  }

  @Test
  @Order(10)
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
  @Order(20)
  void theCheckPredictsThePauseAndChangesNothing() {
    String postmaster = postmaster(A);
    assertThat(hosts.run(A, upgradeCommand(to) + " --check"))
        .contains("write pause of about", "nothing was changed");
    assertThat(postmaster(A)).isEqualTo(postmaster);
  }

  @Test
  @Order(30)
  void everyNodeKeepsItsFilesAndHasAllTheData() {
    List<String> files = dataNodes.stream().map(this::inode).toList();
    double alone = secondsOfPgUpgradeAlone();
    String start = now();
    String output = hosts.run(A, upgradeCommand(to) + " --yes 2>&1");
    System.out.println(output);
    assertWhole(to);
    reportPause(start, output, alone);
    assertThat(dataNodes).map(this::inode).as("inodes").isEqualTo(files);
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
  @Order(40)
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

  /** Upgrades a base backup with the default options, which include the final sync. */
  private double secondsOfPgUpgradeAlone() {
    String script =
        """
        set -e
        cd alone
        %1$s/pg_basebackup -h /var/run/postgresql -p %3$d -D old -c fast \
          -T %4$s/tablespace=$PWD/tablespace -T %4$s/cold=$PWD/cold
        : >old/postgresql.auto.conf
        echo "listen_addresses = ''" >old/postgresql.conf
        echo "unix_socket_directories = '$PWD'" >>old/postgresql.conf
        echo 'local all all trust' >old/pg_hba.conf
        %1$s/pg_ctl start -D old -l old.log
        %1$s/pg_ctl stop -D old
        %2$s/initdb -D new %5$s
        sync --file-system .
        TIMEFORMAT=%%R
        time %2$s/pg_upgrade --link -b %1$s -B %2$s -d old -D new
        """
            .formatted(
                binaries(from),
                binaries(to),
                port(),
                DISK,
                query(A, "SHOW data_checksums").equals("on")
                    ? "--data-checksums"
                    : to >= 18 ? "--no-data-checksums" : "");
    hosts.run(A, "install -d -o postgres alone");
    String output = hosts.run(A, AS_POSTGRES + "bash 2>&1", script);
    hosts.run(A, "rm -r alone; sync --file-system .");
    return Double.parseDouble(output.lines().toList().getLast());
  }

  /** Only an idle machine can meet the limits, so they apply only to a benchmark run. */
  private void reportPause(String start, String output, double alone) {
    double pause =
        Double.parseDouble(
            query(
                A,
                ("SELECT extract(epoch FROM max(gap)) FROM (SELECT at - lag(at) OVER (ORDER BY id)"
                        + " AS gap FROM written WHERE at > '%s') gaps")
                    .formatted(start)));
    double predicted =
        Double.parseDouble(PREDICTION.matcher(output).results().findFirst().orElseThrow().group(1));
    System.out.printf(
        "%d to %d, %d MB, %d data nodes: pause %.1f s, predicted %.1f s, pg_upgrade alone %.1f s%n",
        from, to, megabytes, nodes.size(), pause, predicted, alone);
    if (BENCHMARK) {
      assertThat(pause).as("the pause").isLessThanOrEqualTo(alone + MAX_EXTRA_SECONDS);
      assertThat(predicted).as("the prediction").isCloseTo(pause, withinPercentage(30));
    }
  }

  private void amcheck(NodeId node) {
    hosts.run(
        node,
        binaries(to)
            + "/pg_amcheck -h /var/run/postgresql -U postgres --heapallindexed"
            + " --exclude-relation='scratch*' postgres -p "
            + port());
  }

  private String inode(NodeId node) {
    return hosts.run(
        node, "stat -c %i data/" + query(node, "SELECT pg_relation_filepath('large')"));
  }

  private String refusal(String command) {
    String output = hosts.run(A, command + " 2>&1; echo \"exit $?\"");
    assertThat(output).contains("nothing was changed", "exit 1");
    return output;
  }
}
