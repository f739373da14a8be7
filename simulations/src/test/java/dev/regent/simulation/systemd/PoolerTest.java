package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The managed pooler on machines with systemd. {@link PoolerLoadTest} has the long series. */
@Tag("pooler")
class PoolerTest extends PooledCluster {
  private static final String MAIN_PIDS = "systemctl show -P MainPID 'regent-pooler@*'";

  @Test
  @Order(1)
  void enablingSaysWhatIsMissingOnEachNode() {

    assertRefused(hosts.attempt(A, "regent pooler enable --port 7482"), "for regent invite");
    assertRefused(hosts.attempt(A, "regent pooler enable --port 80"), "from 1024 to 65533");
    hosts.run(B, "systemctl disable -q --now pgbouncer; mv /usr/sbin/pgbouncer .");
    hosts.run(C, "systemctl disable -q --now pgbouncer");
    hosts.run(
        C, "install /dev/stdin /usr/local/bin/pgbouncer", "#!/bin/sh\necho PgBouncer 1.18.0\n");
    assertRefused(
        hosts.attempt(A, "regent pooler enable"),
        "(?s)a: .*port 6432 is in use.*b: .*PgBouncer is not installed.*c: .*1.18.0 is too old");
    assertThat(hosts.run(A, "regent history")).doesNotContainIgnoringCase("pooler");
  }

  @Test
  @Order(2)
  void thePoolersStartOnceThatIsFixedAndEachPortLeadsToItsServer() {
    hosts.run(A, "systemctl disable -q --now pgbouncer");
    hosts.run(B, "mv pgbouncer /usr/sbin/");
    hosts.run(C, "rm /usr/local/bin/pgbouncer");
    assertThat(hosts.run(A, "regent pooler enable")).contains("no pg_hba.conf rule admits");
    setRules("");
    hosts.run(B, "mv /usr/sbin/pgbouncer .; systemctl stop 'regent-pooler@*'");
    hosts.awaitOutput(W, "regent status", "b: .*PgBouncer is not installed");
    assertRefused(hosts.attempt(A, "regent pooler enable"), "starts by itself once this is fixed");
    assertThat(hosts.run(W, client(A, 5432, "", "SELECT 1"))).isEqualTo("1\n");
    hosts.run(B, "mv pgbouncer /usr/sbin/");
    awaitServing();
    assertThat(hosts.run(A, "regent pooler enable")).contains("serving on every data node");
    String verified = "sslmode=verify-ca sslrootcert=" + AUTHORITY;
    String sql = "SELECT pg_is_in_recovery(), ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
    for (NodeId node : DATA_NODES) {
      assertThat(
              Stream.of(6432, 6433, 6434)
                  .map(port -> hosts.run(W, client(node, port, verified, sql))))
          .containsExactly("f|t\n", "f|t\n", "t|t\n");
    }
    assertThat(hosts.run(A, "ps -o user:20= -C pgbouncer").lines())
        .hasSize(3)
        .containsOnly("regent-pooler");
    assertThat(hosts.run(A, "ps -o nice:1= -C pgbouncer").lines()).containsOnly("-5");
  }

  @Test
  @Order(3)
  void connectionStringsWorkAndMetricsShowThePoolers() {
    String list = "--route pooler-hosts";
    for (String options :
        List.of("", list, list + " --format uri", list + " --session", "--direct", "--read-only")) {
      String command =
          "PGPASSWORD=secret psql -XAtc 'SELECT pg_is_in_recovery()' -d"
              + " \"$(regent connection-string --user app %s)\"".formatted(options);
      assertThat(hosts.run(W, command)).isEqualTo(options.equals("--read-only") ? "t\n" : "f\n");
    }
    String shop =
        "SELECT current_setting('statement_timeout'), min(c::text) FROM sales.customers c";
    assertThat(hosts.run(W, client(B, 6432, "user=shop_app dbname=shop", shop)))
        .isEqualTo(hosts.run(W, client(A, 5432, "user=shop_app dbname=shop", shop)));
    assertThat(curlWithBody("http://%s:7480/metrics".formatted(hosts.address(A))))
        .containsPattern("regent_pooler_up\\{[^,]*,node=\"a\",member=\"c\",kind=\"read\"} 1\n")
        .as("Prometheus rejects the whole answer if a sample repeats a label")
        .doesNotContainPattern("[{,](\\w+)=.*,\\1=");
  }

  @Test
  @Order(4)
  void thePoolerAdmitsNoClientThatPostgresWouldRefuse() {
    String address = hosts.address(W);
    setRules(
        PoolerRuleTable.ROWS.stream().map(row -> row.rules(address)).collect(Collectors.joining()));
    hosts.await(W, client(A, 5432, "user=r0", "SELECT 1"));
    hosts.await(W, client(B, 6432, "user=r0", "SELECT 1"));
    assertThat(PoolerRuleTable.ROWS)
        .allSatisfy(row -> assertThat(admitted(row)).as(row.rule()).isEqualTo(row.admitted()));
    hosts.awaitOutput(W, "regent status", "PgBouncer cannot enforce them: \\d");
    setRules("");
  }

  private String admitted(PoolerRuleTable.Row row) {
    StringBuilder script = new StringBuilder();
    for (int port : List.of(5432, 6432)) {
      for (String tls : List.of("require", "disable")) {
        String options = "user=%s dbname=%s sslmode=%s".formatted(row.role(), row.database(), tls);
        script
            .append(client(port == 5432 ? A : B, port, options, "SELECT 'y'"))
            .append(" 2>/dev/null || echo n;");
      }
    }
    return hosts.run(W, script.toString()).replace("\n", "");
  }

  @Test
  @Order(5)
  void onlyOrdinaryRolesWithTheirPresentPasswordLogIn() {
    hosts.run(W, client(B, 6432, "user=changed", "SELECT 1"));
    query(A, "ALTER ROLE changed PASSWORD 'other'");
    for (String options :
        List.of(
            "password=wrong",
            "user=changed",
            "user=boss",
            "user=expired",
            "user=regent",
            "user=regent_pooler",
            "user=pgbouncer dbname=pgbouncer",
            "dbname=pgbouncer")) {
      assertRefused(hosts.attempt(W, client(B, 6432, options, "SHOW VERSION")), "FATAL");
    }
    hosts.run(W, client(B, 6432, "user=changed password=other", "SELECT 1"));
    assertRefused(
        hosts.attempt(B, client(A, 5432, "sslmode=require", "SELECT 1")),
        "requires a valid client certificate");
    assertRefused(
        hosts.attempt(W, client(A, 5432, "", "SELECT regent_pooler.lookup('app')")),
        "permission denied");
  }

  @Test
  @Order(6)
  void poolsThatExceedMaxConnectionsAreReduced() {
    hosts.run(A, "regent pooler enable --pool-size 500");
    hosts.awaitOutput(
        W, "regent status", "pools of 500 on 3 machines would exceed max_connections");
    hosts.run(A, "regent pooler enable");
    assertRefused(hosts.attempt(A, "regent pooler enable --port 7000"), "disable the pooler first");
  }

  @Test
  @Order(7)
  void anApplicationMachineJoinsOnceAndServesOnlyItsRoles() {
    String invite = "regent invite --pooler --name web --roles ";
    assertRefused(hosts.attempt(B, invite + "app,boss"), "the role boss cannot use a pooler");
    String token = token("pooler", hosts.run(B, invite + "app,idle"));
    String join = "regent setup --join a --token-file <(echo %s)".formatted(token.strip());
    assertRefused(hosts.attempt(W, join), "this machine is a node");
    assertRefused(hosts.attempt(WEB, join), "port 6432 is in use");
    hosts.run(WEB, "systemctl disable -q --now pgbouncer; " + join);
    assertRefused(hosts.attempt(WEB, join), "valid for one hour and one machine");

    hosts.awaitOutput(W, "regent status", "^web +6432 +local +serving +a");
    String sql = "SELECT pg_is_in_recovery(), host(inet_client_addr())";
    assertThat(
            Stream.of(6432, 6433, 6434)
                .map(port -> hosts.run(WEB, client(WEB, port, "", sql)).strip()))
        .isEqualTo(Stream.of("f|", "f|", "t|").map(role -> role + hosts.address(WEB)).toList());
    String other = client(WEB, 6432, "user=changed password=other", "SELECT 1");
    assertRefused(hosts.attempt(WEB, other), "FATAL");
    assertRefused(hosts.attempt(W, client(WEB, 6432, "host=web", "SELECT 1")), "refused");
    hosts.run(A, invite + "app,idle,changed");
    hosts.await(WEB, other);
  }

  @Test
  @Order(30)
  void theKeyOfAnApplicationMachineOpensNothingElseAndCanBeRevoked() {
    String key = "user=regent_pooler_web password='$(cut -d' ' -f3 /var/lib/regent/pooler.key)'";
    NodeId primary = awaitServing();

    assertThat(
            Stream.of("app", "r0", "regent", "regent_pooler_web")
                .map("SELECT count(*) FROM regent_pooler.lookup('%s')"::formatted)
                .map(lookup -> hosts.run(WEB, client(primary, 5432, key, lookup))))
        .containsExactly("1\n", "0\n", "0\n", "0\n");
    assertRefused(hosts.attempt(WEB, client(primary, 5432, key, "TABLE written")), "denied");
    assertRefused(
        hosts.attempt(WEB, client(primary, 5432, key + " dbname=template1", "SELECT 1")),
        "rejects");

    assertThat(hosts.run(primary, "regent pooler remove --name web")).endsWith("is revoked\n");

    assertRefused(hosts.attempt(WEB, client(primary, 5432, key, "SELECT 1")), "FATAL");
    hosts.await(WEB, "! " + client(WEB, 6432, "connect_timeout=2", "SELECT 1"));
    hosts.await(W, "! regent status | grep ^web");
  }

  @Test
  @Order(8)
  void switchoversCauseNoClientError() {
    rememberContents();
    switchOverUnderLoad(2);
  }

  @Test
  @Order(9)
  void restartsAndAFrozenDaemonCauseNoClientError() {
    List<String> before = DATA_NODES.stream().map(node -> hosts.run(node, MAIN_PIDS)).toList();
    withoutClientErrors(writers -> {
      NodeId primary = awaitServing();
      hosts.run(primary, "regent restart --node " + others(primary).getFirst());
      hosts.run(awaitServing(), "regent restart");
      hosts.run(others(awaitServing()).getFirst(), "systemctl restart regent");
      freezeAndRestartDaemon(awaitServing(), writers);
      hosts.run(WEB, "systemctl restart regent-pooler");
    });
    assertThat(DATA_NODES.stream().map(node -> hosts.run(node, MAIN_PIDS))).isEqualTo(before);
  }

  /** The guard keeps the primary's lease while its daemon is frozen, and while it restarts. */
  private void freezeAndRestartDaemon(NodeId primary, PooledWriters writers) {
    List<NodeId> poolers = List.of(A, B, C, WEB);
    String signal = "systemctl kill --kill-whom=main regent -s ";
    hosts.run(primary, signal + "STOP");
    try {
      awaitMetrics("regent_pooler_up", 6);
      writers.awaitCommits();
      for (NodeId node : poolers) {
        for (int port : List.of(6432, 6433, 6434)) {
          hosts.run(node.equals(WEB) ? WEB : W, client(node, port, "", "SELECT 1"));
        }
      }
    } finally {
      hosts.run(primary, signal + "CONT");
    }
    assertThat(awaitServing()).isEqualTo(primary);
    hosts.run(primary, "systemctl restart regent");
  }

  @Test
  @Order(10)
  void aLongTransactionCancelsASwitchoverUnlessItIsForced() throws SQLException {
    NodeId primary = awaitServing();
    try (Connection slow = connect(B, "app")) {
      slow.setAutoCommit(false);
      ResultSet pid = slow.createStatement().executeQuery("SELECT pg_backend_pid()");
      assertThat(pid.next()).isTrue();
      String named =
          "backend %d \\(role app, .* pooler on b did not finish".formatted(pid.getInt(1));
      withoutClientErrors(
          _ -> assertRefused(hosts.attempt(primary, "regent switchover --yes"), named));
      assertThat(slow.createStatement().execute("SELECT 1")).isTrue();
      switchOver(primary, "--immediate");
      assertThatThrownBy(slow::commit).isInstanceOf(SQLException.class);
    }
    assertThat(awaitServing()).isNotEqualTo(primary);
  }

  @Test
  @Order(11)
  void aFrozenPoolerStopsNoSwitchoverAndAKilledOneComesBack() {
    NodeId primary = awaitServing();
    hosts.run(B, "systemctl kill -s STOP regent-pooler@orders-transaction");
    try (PooledWriters writers = writers(others(B))) {
      writers.awaitCommits();
      switchOver(primary, "");
      writers.awaitCommits();
      assertThat(writers.errors()).isEmpty();
    }
    hosts.awaitOutput(W, "regent status", "b: PgBouncer on port 6432 does not answer");
    hosts.run(B, "systemctl kill -s KILL regent-pooler@orders-transaction");
    awaitServing();
    assertThat(hosts.run(W, client(B, 6432, "", "SELECT pg_is_in_recovery()"))).isEqualTo("f\n");
  }

  @Test
  @Order(12)
  void aFailoverLosesNoRowAndDropsNoIdleClient() throws Exception {
    failOver(awaitServing());
  }

  @Test
  @Order(13)
  void clientsLogInAfterTheCertificateAuthorityWasReplaced() {
    NodeId primary = awaitServing();
    String file = "/var/lib/regent/secrets/authority.pem";
    hosts.run(
        primary, "regent pause && rm %s && regent security authority --create".formatted(file));
    others(primary).forEach(node -> hosts.write(node, file, hosts.run(primary, "cat " + file)));
    hosts.run(primary, "systemctl restart regent");
    others(primary).forEach(node -> hosts.run(node, "systemctl restart regent"));
    hosts.await(primary, "regent resume");
    trustAuthorityOf(primary);
    switchOver(awaitServing(), "");
    for (NodeId node : DATA_NODES) {
      hosts.run(W, client(node, 6432, "sslmode=verify-ca sslrootcert=" + AUTHORITY, "SELECT 1"));
    }
    hosts.run(WEB, client(WEB, 6432, "", "SELECT 1"));
  }

  @Test
  @Order(14)
  void aCutOffNodeSendsItsClientsOnAndServesAgainAfterwards() throws Exception {
    if (!awaitServing().equals(A)) {
      hosts.run(A, "regent switchover --yes --target a");
      awaitServing();
    }
    String routes =
        Stream.of(B, C, W)
            .map(node -> "ip route %%1$s blackhole %s;".formatted(hosts.address(node)))
            .collect(Collectors.joining());
    try (Connection stranded = connect(A, "idle");
        Connection waiting = connect(B, "idle")) {
      hosts.run(A, routes.formatted("add"));
      awaitCheck(A, "\n503");
      hosts.await(A, "! pgrep -x pgbouncer");

      assertThatThrownBy(() -> stranded.createStatement().execute("SELECT 1"))
          .isInstanceOf(SQLException.class);
      hosts.awaitOutput(A, "regent status", "^a +6432 +transaction +cut-off");
      hosts.run(W, client(B, 6432, "", "INSERT INTO load VALUES ('moved')"));
      assertThat(waiting.createStatement().execute("SELECT 1")).isTrue();
    } finally {
      hosts.run(A, routes.formatted("del"));
    }
    awaitServing();
    awaitCheck(A, "\n200");
    hosts.run(W, client(A, 6432, "", "SELECT 1"));
  }

  @Test
  @Order(15)
  void theCheckPassesWhileAStandbysDaemonRestarts() {
    NodeId standby = others(awaitServing()).getFirst();
    hosts.run(standby, "systemctl kill --kill-whom=main regent -s KILL");

    awaitCheck(standby, "\"state\":\"unknown\"}\n200");
    awaitCheck(standby, "patroni.*\n200");
  }

  /** Waits until the application machine gets an answer to /pooler that ends with this pattern. */
  private void awaitCheck(NodeId node, String ending) {
    Await.result(
        Launcher.WAIT_LIMIT,
        "/pooler on %s answers %s".formatted(node, ending),
        () -> curlWithBody(WEB, "http://%s:7480/pooler".formatted(hosts.address(node))).strip(),
        answer -> answer.matches("(?s).*" + ending));
  }

  @Test
  @Order(40)
  void aStoppedNodeAndADisabledPoolerLeaveNothingRunning() {
    NodeId primary = awaitServing();
    NodeId standby = others(primary).getFirst();
    hosts.run(standby, "systemctl stop regent");
    hosts.await(standby, "! pgrep -x pgbouncer");
    hosts.run(standby, "systemctl start regent");
    awaitServing();
    String admitsPoolers =
        "grep -q -e clientcert -e 'poolers all scram' /run/regent/orders/postgres/pg_hba.conf";
    hosts.run(primary, "regent invite --pooler --name spare --roles app");
    hosts.run(primary, admitsPoolers + " && regent pooler disable");
    for (NodeId node : DATA_NODES) {
      hosts.await(node, "! pgrep -x pgbouncer && ! " + admitsPoolers);
    }
    hosts.awaitOutput(primary, psql("SELECT current_setting('ssl_ca_file') = ''"), "^t$");
    assertThat(hosts.run(W, "regent status")).doesNotContain("POOLER");
    assertThat(hosts.run(primary, "regent pooler remove --name spare")).endsWith("is revoked\n");
    assertThat(hosts.run(W, client(primary, 5432, "", "SELECT 1"))).isEqualTo("1\n");
  }
}
