package dev.regent.simulation.lab.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.faults.HostCommands;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.scenario.NodeSnapshot;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Observes one data node from its own host, through a client session that stays open.
 *
 * <p>A node counts as primary from the first response that says so until the last one, and so never
 * for longer than it really was. The probe runs on one thread, which must be on that node.
 */
final class NodeProbe implements Runnable {
  private static final Sql.Patience PATIENCE =
      new Sql.Patience(Duration.ofMillis(250), Duration.ofSeconds(2));
  private static final String LOOK =
      "SELECT pg_is_in_recovery()::text || '/' || current_setting('transaction_read_only')";
  private static final String STANDBY = "true/on";
  private static final String WRITABLE = "false/off";

  private final Server server;
  private final Login login;
  private final HostCommands commands;
  private final NodeTimelines lanes;
  private Optional<Sql> session = Optional.empty();
  private NodeSnapshot.Part before = NodeSnapshot.Part.DOWN;
  private MonotonicTime answered = ProbeClock.now();

  NodeProbe(Server server, Login login, HostCommands commands, NodeTimelines lanes) {
    this.server = server;
    this.login = login;
    this.commands = commands;
    this.lanes = lanes;
  }

  @Override
  public void run() {
    NodeId node = server.node();
    NodeSnapshot.Part part = part();
    MonotonicTime now = ProbeClock.now();
    boolean ceased = before == NodeSnapshot.Part.PRIMARY && part != NodeSnapshot.Part.PRIMARY;
    boolean reachable = !commands.isOff(node) && !commands.isFrozen(node);
    lanes.show(
        ceased ? answered : now, node.name(), new NodeSnapshot(part, reachable && hasVip(), false));
    before = part;
    answered = now;
  }

  private NodeSnapshot.Part part() {
    if (commands.isOff(server.node())) {
      drop();
      return NodeSnapshot.Part.OFF;
    }
    try {
      if (session.isEmpty()) {
        session = Optional.of(Sql.open(server.endpoint(), login, PATIENCE));
      }
      String seen = session.get().value(LOOK);
      return seen.equals(WRITABLE)
          ? NodeSnapshot.Part.PRIMARY
          : seen.equals(STANDBY) ? NodeSnapshot.Part.STANDBY : NodeSnapshot.Part.CLOSED;
    } catch (SQLException failed) {
      drop();
      return part(failed);
    }
  }

  private static NodeSnapshot.Part part(SQLException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketTimeoutException) {
        return NodeSnapshot.Part.FROZEN;
      }
    }
    String state = Optional.ofNullable(failure.getSQLState()).orElse("");
    boolean refused =
        state.startsWith("28")
            || state.startsWith("53")
            || String.valueOf(failure.getMessage()).contains("Regent has closed");
    return refused ? NodeSnapshot.Part.CLOSED : NodeSnapshot.Part.DOWN;
  }

  private static boolean hasVip() {
    try {
      NetworkInterface device = NetworkInterface.getByName(Topology.DEVICE);
      return device != null
          && device
              .inetAddresses()
              .anyMatch(address -> address.getHostAddress().equals(Topology.VIP));
    } catch (SocketException unknown) {
      return false;
    }
  }

  /** Closes the session. Call it from the probe's thread, or after that thread has ended. */
  void drop() {
    session.ifPresent(Sql::close);
    session = Optional.empty();
  }
}
