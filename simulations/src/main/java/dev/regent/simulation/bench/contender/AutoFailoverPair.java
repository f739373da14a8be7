package dev.regent.simulation.bench.contender;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.ClientDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * pg_auto_failover, with its monitor on the witness's host and its agent, pg_autoctl, on each data
 * node.
 */
final class AutoFailoverPair implements Contender {
  private static final int FAST_PARTITION_SECONDS = 5;

  /** The SQLSTATE class with which a server refuses a login. */
  private static final String NOT_AUTHORIZED = "28";

  /** Queries each node's reported state, goal state and health from the monitor. */
  private static final String STATES =
      "SELECT string_agg(format('%s/%s/%s', reportedstate, goalstate, health), ' '"
          + " ORDER BY reportedstate) FROM pgautofailover.node";

  private static final String READY = "primary/primary/1 secondary/secondary/1";

  private final LabHosts stage;
  private final Hosts hosts;
  private final Level level;
  private final Replicated mode;
  private final SortedMap<String, String> serverSettings;
  private final String password = UUID.randomUUID().toString();

  AutoFailoverPair(LabHosts stage, ComparedSystem system) {
    this.stage = stage;
    this.hosts = new Hosts(stage);
    this.level = system.level();
    this.mode = system.mode();
    this.serverSettings = system.serverSettings();
  }

  @Override
  public void start() {
    try {
      hosts.make();
      startMonitor();
      startPrimary();
      startStandby();
    } catch (IOException failed) {
      throw new CannotStart("a file of pg_auto_failover's: " + failed.getMessage(), failed);
    } catch (SQLException failed) {
      throw new CannotStart("cannot make the client's database: " + failed.getMessage(), failed);
    }
  }

  private void startMonitor() throws IOException {
    NodeId monitor = stage.witness();
    Path data = hosts.data(monitor);
    hosts.run(monitor, "create", AutoFailoverFiles.createMonitor(seat(monitor)));
    append(data.resolve("postgresql.conf"), AutoFailoverFiles.monitorSettings(level));
    append(data.resolve("pg_hba.conf"), trust());
    run(monitor);
    awaitReady(monitor, "its monitor", () -> states().isPresent());
  }

  private void startPrimary() throws IOException, SQLException {
    NodeId node = stage.dataNodes().getFirst();
    create(node);
    Path data = hosts.data(node);
    append(data.resolve("postgresql.conf"), AutoFailoverFiles.lines(serverSettings));
    append(data.resolve("pg_hba.conf"), AutoFailoverFiles.admission(stage.addresses()));
    run(node);
    awaitReady(node, "a primary", () -> isUp(hosts.server(node)));
    awaitReady(node, "a primary", () -> states().filter("single/single/1"::equals).isPresent());
    giveOut(node);
  }

  /** Returns whether the server responds, even if it refuses the login for lack of a password. */
  private boolean isUp(Server server) {
    try (Sql _ = Sql.open(server.endpoint(), superuser(), Sql.Patience.USUAL)) {
      return true;
    } catch (SQLException refused) {
      return Optional.ofNullable(refused.getSQLState()).orElse("").startsWith(NOT_AUTHORIZED);
    }
  }

  /** Sets the superuser's password through the local socket, and creates the client's database. */
  private void giveOut(NodeId node) throws SQLException {
    hosts.run(
        node,
        "psql",
        List.of(
            programs().resolve("psql").toString(),
            "-qc",
            "ALTER ROLE postgres PASSWORD '%s'".formatted(password),
            "postgres"));
    ClientDatabase.make(hosts.server(node), new Login("postgres", password, "postgres"), client());
    // Otherwise the standby's base backup would wait for a slow, spread checkpoint.
    try (Sql sql = Sql.open(hosts.server(node).endpoint(), superuser(), Sql.Patience.LONG)) {
      sql.run("CHECKPOINT");
    }
  }

  private void startStandby() {
    NodeId node = stage.dataNodes().getLast();
    create(node);
    run(node);
    awaitReady(node, "a standby", () -> missing().isEmpty());
  }

  private AutoFailoverFiles.Seat seat(NodeId node) {
    return new AutoFailoverFiles.Seat(hosts.data(node), stage.address(node), programs());
  }

  private void create(NodeId node) {
    Path data = hosts.data(node);
    hosts.run(
        node,
        "create",
        AutoFailoverFiles.createNode(
            node.name(), seat(node), stage.address(stage.witness()), mode));
    if (level != Level.DEFAULT) {
      hosts.run(
          node, "config", AutoFailoverFiles.setPartitionTimeout(data, FAST_PARTITION_SECONDS));
    }
  }

  private Path programs() {
    return stage.programs().directory();
  }

  private static void append(Path file, String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.APPEND);
  }

  private void run(NodeId node) {
    hosts.start(node, "autoctl", AutoFailoverFiles.run(hosts.data(node)));
  }

  private void awaitReady(NodeId node, String what, BooleanSupplier isThere) {
    if (!Await.holds(READY_LIMIT, isThere)) {
      throw new CannotStart(
          "pg_auto_failover has not got %s within %d s: %s; log: %s"
              .formatted(
                  what, READY_LIMIT.toSeconds(), missing().orElse(""), hosts.log(node, "autoctl")));
    }
  }

  @Override
  public List<Server> servers() {
    return hosts.servers();
  }

  @Override
  public Login client() {
    return Hosts.client(password);
  }

  @Override
  public Login superuser() {
    return Hosts.superuser(password);
  }

  @Override
  public List<Long> daemon(NodeId node) {
    return hosts.running(node, "pg_autoctl");
  }

  @Override
  public void restartDaemon(NodeId node) {
    run(node);
  }

  @Override
  public void switchover(NodeId from, NodeId to) {
    try (Sql monitor = monitor()) {
      monitor.run("SELECT pgautofailover.perform_failover('default', 0)");
    } catch (SQLException failed) {
      throw new DrillFailed("the switchover was refused: " + failed.getMessage(), failed);
    }
  }

  /**
   * Connects to the monitor. It accepts logins from the benchmark's hosts without checking a
   * password, which is harmless because no other host uses it.
   */
  private Sql monitor() throws SQLException {
    Endpoint endpoint = new Endpoint(stage.address(stage.witness()), Hosts.POSTGRES);
    Login login = new Login("postgres", password, "pg_auto_failover");
    return Sql.open(endpoint, login, Sql.Patience.USUAL);
  }

  private String trust() {
    return "host all all %s trust%n".formatted(stage.addresses());
  }

  private Optional<String> states() {
    try (Sql monitor = monitor()) {
      return Optional.of(monitor.value(STATES));
    } catch (SQLException notThere) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<String> missing() {
    Optional<String> states = states();
    return states.filter(READY::equals).isPresent()
        ? Optional.empty()
        : Optional.of("the monitor says: " + states.orElse("nothing"));
  }

  @Override
  public void hold(NodeId node) {
    // There is nothing to do. Only pg_autoctl's own supervisor restarts processes, and it is killed
    // together with the host's other processes.
  }

  @Override
  public void release(NodeId node) {
    run(node);
  }

  @Override
  public void close() {
    hosts.end();
  }
}
