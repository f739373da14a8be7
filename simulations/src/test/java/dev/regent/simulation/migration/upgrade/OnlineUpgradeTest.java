package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An online upgrade under load, as docs/operations/major-upgrades.md describes it. */
@Tag("major-upgrade")
class OnlineUpgradeTest extends OnlineUpgradeDeployment {
  private static final int FROM = Integer.getInteger("regent.from", 15);
  private static final int TO = UpgradeDeployment.NEWEST;

  private int notes;

  @Override
  protected void start(Path directory) throws IOException {
    deploy(directory, FROM, 20, A, B);
  }

  /** Each node has its WAL outside the data directory, and a directory of the operator's inside. */
  @Override
  void startReplication() {
    super.startReplication();
    for (NodeId node : dataNodes) {
      hosts.run(
          node,
          AS_POSTGRES
              + bin
              + "/pg_ctl stop -D data && mv data/pg_wal wal && ln -s $PWD/wal data/pg_wal"
              + " && install -d -o postgres data/pg_archive");
      startPostgres(node);
    }
  }

  @Test
  @Order(1)
  void whatLogicalReplicationCannotCarryIsRefused() {
    query(
        A,
        "CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE); CREATE TABLE documents (body json);"
            + " ALTER TABLE documents REPLICA IDENTITY FULL;"
            + " CREATE TABLE derived (a int, b int GENERATED ALWAYS AS (a) STORED PRIMARY KEY);"
            + " CREATE TABLE secret (id int PRIMARY KEY);"
            + " ALTER TABLE secret ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;"
            + " CREATE TRIGGER twice BEFORE UPDATE ON secret FOR EACH ROW"
            + " EXECUTE FUNCTION suppress_redundant_updates_trigger();"
            + " ALTER TABLE secret ENABLE ALWAYS TRIGGER twice");
    assertThat(refusal(upgradeCommand(TO) + " --online --yes"))
        .contains(
            "public.deferred, public.elsewhere have no replica identity",
            "public.documents have no primary key",
            "public.derived has a generated column",
            "public.secret have triggers",
            "public.secret force row-level security",
            "there are large objects",
            "since before Regent took it over");
    assertThat(refusal(UPGRADE + "--switch")).contains("no online upgrade is under way");
    query(A, "DROP TABLE deferred, documents, derived, secret");
    makeReplicable();
    assertNothingIsLeft();
  }

  @Test
  @Order(2)
  void theCopiesAreMadeWhileTheOldVersionServes() {
    String postmaster = postmaster(A);
    assertThat(run(upgradeCommand(TO) + " --online --yes"))
        .contains("continue with regent upgrade-postgres --switch");
    assertThat(postmaster(A)).isEqualTo(postmaster);
    assertWhole(FROM);
    assertThat(
            hosts.run(
                CLIENT,
                "psql -w -h %s -p 25432 -U postgres -c 'SELECT 1' 2>&1; true"
                    .formatted(hosts.address(A))))
        .contains("pg_hba.conf rejects");
  }

  @Test
  @Order(3)
  void whatWouldBreakTheReplicationIsRefused() {
    assertThat(asOwner(A, "CREATE TABLE more ()")).contains("not allowed during an online upgrade");
    assertThat(asOwner(A, "DROP TABLE notes")).contains("not allowed during an online upgrade");
    assertThat(asOwner(A, "CREATE TEMP TABLE mine (id serial); DROP TABLE mine")).isEmpty();
    assertThat(refusal("regent switchover")).contains("online upgrade");
    assertThat(refusal(UPGRADE + "--finish")).contains("the old version is serving");
    assertThat(refusal(upgradeCommand(TO) + " --yes")).contains("another upgrade is under way");
  }

  @Test
  @Order(4)
  void aSwitchIsRefusedWhileTheCopyDiffers() {
    String postmaster = postmaster(A);
    query(A, "CREATE ROLE bob; SELECT lo_create(1)");
    hosts.run(A, "psql -X -U postgres -d \"other's\" -c 'REASSIGN OWNED BY ann TO bob'");
    assertThat(refusal(UPGRADE + "--switch"))
        .contains(
            "the role bob", "the relation public.notes in other's", "there are large objects");
    hosts.run(A, "psql -X -U postgres -d \"other's\" -c 'REASSIGN OWNED BY bob TO ann'");
    query(A, "DROP ROLE bob; SELECT lo_unlink(1)");
    assertRefusedWhileARowDiffers("--switch");
    assertThat(postmaster(A)).isEqualTo(postmaster);
  }

  @Test
  @Order(5)
  void aWriteAfterTheLastMarkerCancelsTheSwitch() {
    // Regent ends no session of its own role, so this one stands for a worker that comes back.
    hosts.write(
        A,
        "late.sh",
        """
        export PGPASSWORD='of regent'
        for ((id = -1; ; id--)); do echo "INSERT INTO written VALUES ($id);"; done |
          psql -Xq -h 127.0.0.1 -U regent -d postgres -v ON_ERROR_STOP=1
        """);
    hosts.start(A, "late", "bash late.sh");
    awaitValue(A, "SELECT min(id) < 0 FROM written", "t");
    assertThat(refusal(UPGRADE + "--switch")).contains("a background process wrote");
    assertWhole(FROM);
    assertThat(run(upgradeCommand(TO) + " --online"))
        .contains("continue with regent upgrade-postgres --switch");
  }

  @Test
  @Order(6)
  void forwardBackAndForwardAgainLosesNoRow() {
    query(A, "ALTER ROLE ann PASSWORD 'second'");
    rememberContents();
    String password = query(A, "SELECT rolpassword FROM pg_authid WHERE rolname = 'ann'");
    dataNodes.forEach(node -> query(node, "ALTER SYSTEM SET work_mem = '9MB'"));
    query(A, "INSERT INTO scratch VALUES (3)");
    change("--switch", TO);
    assertThat(query(A, "SELECT rolpassword FROM pg_authid WHERE rolname = 'ann'"))
        .isEqualTo(password);
    assertThat(dataNodes).map(node -> query(node, "SHOW work_mem")).containsOnly("9MB");
    assertThat(query(A, "SELECT count(*) FROM pg_stats WHERE tablename = 'elsewhere'"))
        .isEqualTo("2");
    assertThat(refusal(UPGRADE + "--abort")).contains("the new version is serving");
    assertRefusedWhileARowDiffers("--switch-back");
    query(A, "INSERT INTO scratch VALUES (2)");
    change("--switch-back", FROM);
    assertThat(query(A, "SELECT id FROM scratch")).as("rows of the old version").isEmpty();
    change("--switch", TO);
    assertThat(query(A, "SELECT id FROM scratch")).as("rows of the new version").isEmpty();
  }

  @Test
  @Order(7)
  void finishingLeavesOnlyTheNewVersion() {
    assertThat(run(UPGRADE + "--finish")).contains("the cluster runs PostgreSQL " + TO);
    assertNothingIsLeft();
    assertThat(asOwner(A, "CREATE TABLE more (); DROP TABLE more")).isEmpty();
    for (NodeId node : dataNodes) {
      assertThat(
              hosts.run(
                  node, "find tablespace wal -type f; readlink data/pg_wal; ls -d data/pg_archive"))
          .isEqualToIgnoringWhitespace(DISK + "/wal.regent_version_" + TO + " data/pg_archive");
    }
    assertThat(
            query(
                A,
                "SELECT name FROM pg_available_extensions"
                    + " WHERE installed_version <> default_version"))
        .isEmpty();
    dataNodes.forEach(node ->
        hosts.run(
            node,
            binaries(TO)
                + "/pg_amcheck -h /var/run/postgresql -U postgres --heapallindexed"
                + " --exclude-relation='scratch*' postgres"));
  }

  @Test
  @Order(8)
  void aFailoverWorks() {
    Signals.killNode(cluster, A);
    awaitWrite();
    cluster.control(A).release();
    assertWhole(TO);
    assertThat(awaitRedundant()).isEqualTo(B);
  }

  private void assertRefusedWhileARowDiffers(String option) {
    String update = "UPDATE large SET body = reverse(body) WHERE id = 7";
    hosts.run(A, "PGPASSWORD='of regent' psql -X -h 127.0.0.1 -p 25432 -U regent postgres", update);
    String output = refusal(UPGRADE + option);
    assertThat(output).contains("the copy differs in the rows of public.large in postgres;");
    hosts.run(A, AS_POSTGRES + output.replaceFirst("(?s).*(psql -h [^,]*),.*", "$1"), update);
  }

  /** Switches, and checks the rows and the sequences on the other side. */
  private void change(String option, int version) {
    asOwner(
        A,
        "INSERT INTO notes (body) VALUES ('new'); UPDATE notes SET body = body || '!';"
            + " SELECT setval('s100', 500 + "
            + ++notes
            + ", false)");
    String contents = asOwner(A, "SELECT * FROM notes ORDER BY id");
    String start = now();
    assertThat(switchKeepingValues(A, option))
        .contains("PostgreSQL %d is serving".formatted(version));
    assertWhole(version);
    System.out.printf(
        "%s to %d: writes paused for %s%n",
        option,
        version,
        query(
            A,
            ("SELECT max(gap) FROM (SELECT at - lag(at) OVER (ORDER BY id) AS gap"
                    + " FROM written WHERE at > '%s') gaps")
                .formatted(start)));
    assertThat(dataNodes)
        .map(node -> asOwner(node, "SELECT * FROM notes ORDER BY id"))
        .containsOnly(contents);
    assertThat(asOwner(A, "SELECT nextval('s100'), nextval('s1') > max(id), count(*) FROM notes"))
        .isEqualTo("%d|t|%d".formatted(500 + notes, notes));
  }

  private String run(String command) {
    String output = hosts.run(A, command + " 2>&1");
    System.out.println(output);
    return output;
  }

  private String refusal(String command) {
    String output = hosts.run(A, command + " 2>&1; echo \"exit $?\"");
    assertThat(output).contains("exit 1");
    return output;
  }
}
