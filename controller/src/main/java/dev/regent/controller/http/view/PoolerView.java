package dev.regent.controller.http.view;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The pooler that Regent manages (PgBouncer), as the status shows it.
 *
 * @param port the first of its three ports, which {@link PoolerPort} lists
 * @param poolSize the pool size that the operator has set; null if it is derived from {@code
 *     max_connections}
 * @param address the pooler's virtual IP address with its prefix length
 * @param addressHolder the data node that reports that it holds the address
 * @param ports each port of each data node, and one entry for each application machine, which is a
 *     client machine that runs a pooler of its own
 * @param checks what the health check {@code /pooler} answers on each data node
 */
public record PoolerView(
    int port,
    Optional<Integer> poolSize,
    Optional<String> address,
    Optional<String> addressHolder,
    List<PortView> ports,
    List<CheckView> checks) {

  /**
   * The result of the health check {@code /pooler} on one data node.
   *
   * @param verdict why the check passes or fails. It is the text of the node's {@link
   *     PoolerVerdict}, such as {@code serving} or {@code no-primary}, or {@code unknown} if no
   *     recent report of the node contains a verdict.
   */
  public record CheckView(String node, boolean passes, String verdict) {}

  /**
   * One port of a data node's pooler, which has a PgBouncer process of its own, or the whole pooler
   * of an application machine.
   *
   * <p>The {@code state} is one of these:
   *
   * <ul>
   *   <li>{@code serving}: PgBouncer passes statements to PostgreSQL.
   *   <li>{@code paused}: PgBouncer holds new statements, as during a switchover.
   *   <li>{@code closed}: no {@code pg_hba.conf} rule that PgBouncer can enforce admits a client.
   *   <li>{@code cut-off}: the port refuses connections, because its node cannot reach a primary
   *       (E4).
   *   <li>{@code down}: PgBouncer does not answer, or cannot log in to PostgreSQL.
   *   <li>{@code unknown}: the node or application machine has not reported recently.
   * </ul>
   *
   * @param kind {@code transaction}, {@code session} or {@code read} for a {@link PoolerPort} of a
   *     data node, or {@code local} for all ports of an application machine together
   * @param target the node to which PgBouncer sends statements
   * @param clients all clients, including those that are {@code waiting} for a server connection
   */
  public record PortView(
      String node,
      String host,
      int port,
      String kind,
      String state,
      Optional<String> target,
      int clients,
      int waiting,
      long longestWaitMs,
      int servers) {}

  static Optional<PoolerView> of(VoterState voter, MonotonicTime now) {
    return voter
        .replica()
        .state()
        .flatMap(DatabaseState::pooler)
        .map(plan ->
            new PoolerView(
                plan.port(),
                plan.poolSize(),
                plan.address(),
                addressHolder(voter, plan, now),
                ports(voter, plan, now),
                checks(voter, now)));
  }

  /**
   * Returns the node that reports holding the pooler's address. If two do, this is the one that
   * took it later, because the other is about to release it.
   */
  private static Optional<String> addressHolder(
      VoterState voter, PoolerPlan plan, MonotonicTime now) {
    return voter.setup().database().dataNodes().stream()
        .flatMap(node ->
            report(voter, node, now)
                .flatMap(NodeReport::pooler)
                .flatMap(PoolerReport::address)
                .filter(part -> plan.address().equals(Optional.of(part.address())))
                .flatMap(AddressReport::generation)
                .map(generation -> Map.entry(node.node().name(), generation))
                .stream())
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey);
  }

  private static List<CheckView> checks(VoterState voter, MonotonicTime now) {
    List<CheckView> checks = new ArrayList<>();
    for (DataNodeSettings node : voter.setup().database().dataNodes()) {
      Optional<PoolerVerdict> verdict = verdict(report(voter, node, now));
      checks.add(
          new CheckView(
              node.node().name(),
              verdict.filter(PoolerVerdict::takesClients).isPresent(),
              verdict.map(PoolerVerdict::text).orElse("unknown")));
    }
    return checks;
  }

  private static Optional<NodeReport> report(
      VoterState voter, DataNodeSettings node, MonotonicTime now) {
    return voter
        .observations()
        .report(node.node())
        .filter(heard -> heard.isWithin(voter.setup().lease().patience(), now))
        .map(Observations.Heard::what);
  }

  private static Optional<PoolerVerdict> verdict(Optional<NodeReport> report) {
    return report.flatMap(NodeReport::pooler).flatMap(PoolerReport::verdict);
  }

  private static String stateWithoutProcess(Optional<NodeReport> report) {
    if (report.isEmpty()) {
      return "unknown";
    }
    return verdict(report)
        .filter(why -> why == PoolerVerdict.CUT_OFF || why == PoolerVerdict.PRIMARY_UNREACHABLE)
        .map(_ -> "cut-off")
        .orElse("down");
  }

  private static List<PortView> ports(VoterState voter, PoolerPlan plan, MonotonicTime now) {
    List<PortView> ports = new ArrayList<>();
    for (DataNodeSettings node : voter.setup().database().dataNodes()) {
      Optional<NodeReport> report = report(voter, node, now);
      for (PoolerPort kind : PoolerPort.values()) {
        ports.add(port(node, plan, kind, report));
      }
    }
    voter.observations().reports().values().stream()
        .filter(heard -> heard.isWithin(voter.setup().lease().patience(), now))
        .map(Observations.Heard::what)
        .flatMap(report -> machines(report, plan))
        .forEach(ports::add);
    return ports;
  }

  private static Stream<PortView> machines(NodeReport primary, PoolerPlan plan) {
    return primary.pooler().stream()
        .flatMap(pooler -> pooler.machines().stream())
        .map(machine ->
            new PortView(
                machine.name(),
                "localhost",
                plan.port(),
                "local",
                machine.state().name().toLowerCase(Locale.ROOT),
                Optional.of(primary.session().node().name()).filter(_ -> answers(machine)),
                machine.load().clients(),
                machine.load().waiting(),
                machine.load().longestWaitMillis(),
                machine.load().servers()));
  }

  private static boolean answers(PoolerReport.Machine machine) {
    return switch (machine.state()) {
      case SERVING, PAUSED -> true;
      case DOWN, UNKNOWN -> false;
    };
  }

  private static String state(PoolerReport.Port port) {
    if (port.paused()) {
      return "paused";
    }
    return port.refusal()
        .map(refusal ->
            switch (refusal) {
              case NO_RULE -> "closed";
              case NO_SERVER -> "down";
            })
        .orElse("serving");
  }

  private static PortView port(
      DataNodeSettings node, PoolerPlan plan, PoolerPort kind, Optional<NodeReport> report) {
    Optional<PoolerReport.Port> running =
        report.flatMap(NodeReport::pooler).stream()
            .flatMap(pooler -> pooler.ports().stream())
            .filter(port -> port.kind() == kind)
            .findFirst();
    PoolerReport.Load load = running.map(PoolerReport.Port::load).orElse(PoolerReport.Load.NONE);
    return new PortView(
        node.node().name(),
        node.endpoint().host(),
        plan.port(kind),
        kind.text(),
        running.map(PoolerView::state).orElseGet(() -> stateWithoutProcess(report)),
        running.map(port -> port.target().name()),
        load.clients(),
        load.waiting(),
        load.longestWaitMillis(),
        load.servers());
  }
}
