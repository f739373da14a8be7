package dev.regent.simulation.security;

import static dev.regent.simulation.security.RoutedCluster.A;
import static dev.regent.simulation.security.RoutedCluster.B;
import static dev.regent.simulation.security.RoutedCluster.BALANCER;
import static dev.regent.simulation.security.RoutedCluster.C;
import static dev.regent.simulation.security.RoutedCluster.CLIENT;
import static dev.regent.simulation.security.RoutedCluster.NAME;
import static dev.regent.simulation.security.RoutedCluster.W;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.CheckoutHosts;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;

/** E5: clients verify the servers' certificates through a TCP load balancer and a DNS name. */
@Tag("client-names")
@ExtendWith(ArchivedClasses.class)
class ClientNamesTest extends OrderedSteps {
  private static final String STRING =
      "regent connection-string --user app --sslrootcert %s/root.crt "
          .formatted(CheckoutHosts.DISK);
  private static final String CERTIFICATE = "sha256sum state/orders/server.pem";

  private RoutedCluster cluster;
  private CheckoutHosts hosts;

  /** Connects with pgjdbc on the client's machine, where the DNS name exists. */
  static final class JdbcClient {
    private JdbcClient() {}

    static void main(String[] arguments) throws SQLException {
      try (Connection connection = DriverManager.getConnection(arguments[0], null, arguments[1])) {
        connection.createStatement().execute("SELECT 1");
      }
    }
  }

  @Override
  protected void start(Path directory) throws IOException {
    cluster = new RoutedCluster(closeLater(RoutedCluster.boot(directory)));
    hosts = cluster.hosts();
    cluster.setUp();
    distributeAuthority();
  }

  @Test
  @Order(1)
  void anAddedNameIsVerifiedWithoutARestartOrALostSession() {
    assertThat(hosts.attempt(CLIENT, psql("host=%s port=6432".formatted(NAME))).output())
        .contains("does not match host name");
    for (int port : List.of(5432, 6432)) {
      String session = "host=%s port=%d".formatted(RoutedCluster.address(A), port);
      hosts.start(CLIENT, "session" + port, psql(session).replace("-c 'SELECT 1'", "-f watch.sql"));
      hosts.awaitOutput(CLIENT, "cat session%d.log".formatted(port), "^1$");
    }

    assertThat(hosts.run(B, "regent client-names add %s DB.Example.com".formatted(BALANCER)))
        .contains("The certificates of a, b now have");

    assertVerifiedOn(A, B);
    assertPrintedStringsWork();
    hosts.await(CLIENT, psql("host=%s port=6432".formatted(BALANCER)));
    hosts.run(CLIENT, "kill $(cat session5432.pid) && kill $(cat session6432.pid)");
    assertThat(hosts.run(CLIENT, "sort -u session*.log")).isEqualTo("1\n");
    assertThat(hosts.run(W, "regent client-names list"))
        .containsPattern("db.example.com +a, b\n%s +a, b\n".formatted(BALANCER));
  }

  @Test
  @Order(2)
  void aWitnessChangesNothingAndNoNameStandsForANode() {
    assertThat(hosts.attempt(W, "regent client-names add evil.example.com").code()).isEqualTo(1);
    assertThat(hosts.attempt(A, "regent client-names add " + RoutedCluster.address(B)).output())
        .contains("is the host of node b");
    assertThat(hosts.attempt(A, "regent client-names add '*.example.com'").code()).isEqualTo(2);
    assertThat(hosts.run(A, "regent client-names list").lines()).hasSize(3);
  }

  @Test
  @Order(3)
  void aRestartedDaemonKeepsItsCertificate() {
    String before = hosts.run(B, CERTIFICATE);

    hosts.processes(B, LaunchedCluster.DAEMON).forEach(Signals::kill);

    hosts.awaitOutput(B, "regent client-names list", "^db.example.com +a, b$");
    assertThat(hosts.run(B, CERTIFICATE)).isEqualTo(before);
  }

  @Test
  @Order(4)
  void theNamesSurviveARotationAndReachANewNode() {
    hosts.run(A, "regent security rotate --grace 0");
    distributeAuthority();
    cluster.invite(C);

    assertVerifiedOn(A, B, C);
    assertPrintedStringsWork();
    // The Ansible role of release 0.3.0 waits for these words.
    assertThat(hosts.run(A, "cat invite.log")).contains("Copy this file to");
    assertThat(hosts.run(C, "cat setup.log")).contains("waiting");
    hosts.run(B, "regent token create ann --role reader && regent token revoke ann");
    assertThat(hosts.awaitOutput(W, "regent history --limit 99", "revoked the credential ann"))
        .contains(
            "a request with the key of b added the credential ann with the role reader",
            "a request with the key of a admitted the node c");
  }

  @Test
  @Order(5)
  void aRemovedNameIsNoLongerVerified() {
    hosts.run(A, "regent client-names remove " + NAME);

    hosts.awaitOutput(CLIENT, psql("host=%s port=6432".formatted(NAME)), "does not match host");
    assertThat(hosts.run(A, STRING)).startsWith("host=%s port=6432 ".formatted(BALANCER));
    assertPrintedStringsWork();
  }

  @Test
  @Order(6)
  void thePoolersAddressIsVerifiedWithoutBeingAClientName() {
    List<NodeId> neighbors = List.of(A, B, C, CLIENT);
    for (NodeId node : neighbors) {
      hosts.run(node, "ip addr add 10.0.9.%d/24 dev eth0".formatted(neighbors.indexOf(node) + 1));
    }

    hosts.run(A, "regent pooler enable --address 10.0.9.101/24");

    hosts.await(CLIENT, psql("host=10.0.9.101 port=6432"));
    assertThat(hosts.run(A, STRING)).startsWith("host=10.0.9.101 port=6432 ");
  }

  private void distributeAuthority() {
    hosts.write(CLIENT, "root.crt", hosts.run(A, "regent security authority"));
  }

  private void assertVerifiedOn(NodeId... nodes) {
    for (NodeId node : nodes) {
      for (int port : List.of(5432, 6432, 6433, 6434)) {
        String address = RoutedCluster.address(node);
        hosts.await(CLIENT, psql("host=%s hostaddr=%s port=%d".formatted(NAME, address, port)));
      }
    }
  }

  /** The witness prints them, because it has the fewest rights. */
  private void assertPrintedStringsWork() {
    String libpq = hosts.await(W, STRING).strip();
    String jdbc = hosts.await(W, STRING + "--driver pgjdbc").strip();
    assertThat(List.of(libpq, jdbc)).allMatch(one -> one.contains("sslmode=verify-full"));
    assertThat(libpq).matches("host=(%s|%s) port=6432 .*".formatted(NAME, BALANCER));
    hosts.await(CLIENT, cluster.withPassword("psql -Xc 'SELECT 1' '%s'".formatted(libpq)));
    hosts.await(
        CLIENT,
        "%s/bin/java -XX:TieredStopAtLevel=1 -cp %s:%s '%s' '%s' %s"
            .formatted(
                System.getProperty("java.home"),
                location(PGConnection.class),
                location(JdbcClient.class),
                JdbcClient.class.getName(),
                jdbc,
                cluster.password()));
  }

  private static String location(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation().getPath();
  }

  private String psql(String target) {
    return cluster.withPassword(
        "psql -XAt -v ON_ERROR_STOP=1 -c 'SELECT 1' '%s user=app dbname=postgres %s'"
            .formatted(target, "sslmode=verify-full sslrootcert=root.crt"));
  }
}
