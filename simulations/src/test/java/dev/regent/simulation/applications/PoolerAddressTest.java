package dev.regent.simulation.applications;

import static dev.regent.simulation.applications.Site.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.service.pooler.PgBouncerProgram;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.CheckoutHosts;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.hosts.Subnet;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The pooler's address (E1) on real machines, over IPv6 with {@code -Dregent.ipv6=true}. {@link
 * ApplicationsTest} measures the loss of the primary.
 */
@Tag("pooler-address")
@ExtendWith(ArchivedClasses.class)
class PoolerAddressTest extends OrderedSteps {
  private static final String ENABLE = "regent pooler enable --accept-outdated --address ";

  private Site site;
  private CheckoutHosts hosts;
  private Installation installation;
  private String address;

  @Override
  protected void start(Path directory) throws IOException {
    require("nft", "nftables");
    PgBouncerProgram.problem().ifPresent(problem -> assumeTrue(false, problem));
    Subnet subnet = Boolean.getBoolean("regent.ipv6") ? Subnet.IPV6 : Subnet.IPV4;
    hosts = closeLater(CheckoutHosts.boot(Site.topology(subnet), directory));
    site = new Site(hosts);
    site.prepare();
    installation = Installation.create(site);
    address = site.poolerAddress();
  }

  @Test
  @Order(1)
  void anAddressThatCannotWorkIsRefused() {
    Subnet subnet = site.subnet();

    assertRefused(enable(subnet.vip()), "is the VIP of orders");
    assertRefused(enable(hosts.address(Site.B)), "is the address of b");
    assertRefused(enable(hosts.address(Site.ROUTER)), "is in use by \\w\\w:");
    assertRefused(hosts.attempt(A, ENABLE + "203.0.113.7/24"), "b: no network device is in the");
    assertThat(hosts.run(A, "regent status --json")).containsPattern("\"pooler\": ?null");
  }

  @Test
  @Order(2)
  void oneNodeTakesTheAddressAndKeepsItForAnotherPoolSize() {
    assertThat(enable(address).output()).contains(" holds " + withPrefix(address));
    hosts.run(A, "regent pooler enable --pool-size 5");

    assertThat(hosts.run(A, "regent status"))
        .contains("address %s is on %s".formatted(withPrefix(address), holder()));
  }

  @Test
  @Order(3)
  void aConnectionOutlastsASwitchoverAndTheDeathOfTheDaemon() throws SQLException {
    NodeId holder = holder();
    try (Sql client = connect()) {
      switchAwayFrom(holder);
      long daemon = daemon(holder);
      hosts.disableDaemon(holder);
      Signals.kill(daemon);
      hosts.awaitOutput(Site.other(holder), "regent status || true", "no node reports that it");
      assertThat(client.value("SELECT 1")).isEqualTo("1");

      hosts.start(holder, "orderly", "env REGENT_ORDERLY_STOP=yes regent node");
      hosts.awaitOutput(Site.other(holder), "regent status || true", "is on " + holder);

      assertThat(client.value("SELECT 2")).isEqualTo("2");
      assertThat(holders()).containsExactly(holder);
    }
  }

  @Test
  @Order(4)
  void aStoppingHolderLetsATransactionFinishAndHandsOver() throws SQLException {
    NodeId holder = holder();
    installation.awaitRedundant();
    try (Sql client = connect()) {
      client.run("BEGIN; INSERT INTO requests VALUES (1)");
      long before = pauses(holder);
      ProcessHandle.of(daemon(holder)).orElseThrow().destroy();
      Await.until(Launcher.WAIT_LIMIT, "the pooler is paused", () -> pauses(holder) > before);
      client.run("COMMIT");

      awaitHolder(Site.other(holder));
      assertThatThrownBy(() -> client.run("SELECT 1")).isInstanceOf(SQLException.class);
    }
    try (Sql client = connect()) {
      assertThat(client.value("SELECT count(*) FROM requests")).isEqualTo("1");
    }
    NodeControl control = installation.cluster().control(holder);
    Await.until(Launcher.WAIT_LIMIT, "the daemon has ended", () -> control.daemon().isEmpty());
    hosts.enableDaemon(holder);
    installation.awaitRedundant();
    assertThat(holders()).containsExactly(Site.other(holder));
  }

  @Test
  @Order(5)
  void theAddressLeavesAHolderThatIsCutOffAndDoesNotReturn() throws SQLException {
    NodeId holder = holder();
    site.cutOff(holder);
    awaitHolder(Site.other(holder));
    site.reconnect();
    installation.awaitRedundant();

    assertThat(holders()).containsExactly(Site.other(holder));
    connect().close();
  }

  @Test
  @Order(6)
  void theAddressAndTheReadersLeaveADrainedNode() throws SQLException {
    NodeId holder = holder();

    assertThat(hosts.run(A, "regent drain --node " + holder))
        .contains("warning: no standby remains", holder + " is drained");

    assertThat(holders()).containsExactly(Site.other(holder));
    try (Sql reader = connect(6434)) {
      assertThat(reader.value("SELECT pg_is_in_recovery()::text")).isEqualTo("false");
    }
    hosts.run(A, "regent undrain --node " + holder);
    installation.awaitRedundant();
  }

  @Test
  @Order(7)
  void theAddressIsChangedAndRemoved() throws SQLException {
    String old = address;
    address = old.replaceFirst("1$", "2");
    assertThat(enable(address).output()).contains(" holds " + withPrefix(address));
    connect().close();
    assertThat(Site.DATA_NODES).noneMatch(node -> site.hasAddress(node, old));

    hosts.run(A, ENABLE + "none");

    Await.until(Launcher.WAIT_LIMIT, "the address is gone", () -> holders().isEmpty());
    assertThat(hosts.run(A, "regent status --json")).containsPattern("\"poolSize\": ?5");
  }

  private Shell.Result enable(String host) {
    return hosts.attempt(A, ENABLE + withPrefix(host));
  }

  private String withPrefix(String host) {
    return site.subnet().withPrefix(host);
  }

  private void switchAwayFrom(NodeId node) {
    if (!installation.awaitRedundant().equals(node)) {
      hosts.run(A, "regent switchover");
      installation.awaitRedundant();
    }
    hosts.run(A, "regent switchover");
    installation.awaitRedundant();
  }

  private long pauses(NodeId node) {
    try (var lines = Files.lines(hosts.disk(node).resolve("log/orders-pooler-transaction.log"))) {
      return lines.filter(line -> line.contains("PAUSE command issued")).count();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private long daemon(NodeId node) {
    return installation.cluster().control(node).daemon().orElseThrow();
  }

  private List<NodeId> holders() {
    return Site.DATA_NODES.stream().filter(node -> site.hasAddress(node, address)).toList();
  }

  private NodeId holder() {
    List<NodeId> holders = holders();
    assertThat(holders).hasSize(1);
    return holders.getFirst();
  }

  private void awaitHolder(NodeId node) {
    Await.until(
        Launcher.WAIT_LIMIT,
        "only %s has the address".formatted(node),
        () -> holders().equals(List.of(node)));
  }

  private Sql connect() {
    return connect(6432);
  }

  private Sql connect(int port) {
    var pooler = new Server(new NodeId("pooler"), new Endpoint(address, port), Path.of(""));
    Login login = new Login("observer", site.password, "app");
    return installation.cluster().onClient(() -> Sql.at(pooler, login, Sql.Patience.LONG));
  }
}
