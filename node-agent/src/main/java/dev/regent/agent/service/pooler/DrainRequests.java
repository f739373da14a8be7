package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.primary.ManagedPoolers;
import dev.regent.agent.engine.postgres.primary.PgBouncers;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.report.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all poolers to hold back new transactions and let the running ones on this node's server
 * finish, and waits for their answers. The request and the answers travel in the status reports
 * that the nodes send each other. A pooler that is dead or cut off delays the caller only until the
 * time limit.
 */
final class DrainRequests implements ManagedPoolers {
  private static final Logger LOG = LoggerFactory.getLogger(DrainRequests.class);
  private static final Duration STEP = Duration.ofMillis(2);

  private final Supplier<List<NodeReport>> recent;
  private final Runnable reportChanged;
  private final Machines machines;

  /** The ID of the current request, which is the monotonic time at which it was made. */
  private volatile Optional<Long> request = Optional.empty();

  /**
   * The application machines, which are machines outside the cluster that run their own pooler
   * ({@link ApplicationPooler}). They send no reports, and answer through their SQL sessions with
   * this node's server instead.
   */
  interface Machines {
    List<MachineSessions.Machine> now();

    String oldestTransaction(MachineSessions.Machine machine);
  }

  DrainRequests(Supplier<List<NodeReport>> recent, Machines machines, Runnable reportChanged) {
    this.recent = recent;
    this.machines = machines;
    this.reportChanged = reportChanged;
  }

  Optional<Long> request() {
    return request;
  }

  /**
   * Ends the request when it has expired, or when the server has closed to clients or stopped
   * answering. The poolers send nothing to a closed or stopped server, so they keep their clients
   * waiting even without the request.
   */
  synchronized void observe(NodeReport own) {
    boolean expired =
        request.filter(id -> System.nanoTime() - id > PgBouncers.DEADLINE.toNanos()).isPresent();
    if (expired || !own.open() || !own.postgres().status().answers()) {
      request = Optional.empty();
    }
  }

  @Override
  public Optional<String> drain(Duration limit) throws InterruptedException {
    if (ports(_ -> true).isEmpty() && machines.now().isEmpty()) {
      return Optional.empty();
    }
    long id = System.nanoTime();
    synchronized (this) {
      request = Optional.of(id);
    }
    reportChanged.run();
    while (request.equals(Optional.of(id)) && !isDrained(id)) {
      if (System.nanoTime() - id > limit.toNanos()) {
        return blocker(id);
      }
      Thread.sleep(STEP);
    }
    return Optional.empty();
  }

  private boolean isDrained(long id) {
    return ports(port -> !hasAnswered(port, id) || port.blocker().isPresent()).isEmpty()
        && reportingMachines()
            .allMatch(one -> one.hasAnswered(id) && !one.is(MachineState.Activity.DRAINING));
  }

  private Optional<String> blocker(long id) {
    List<MachineSessions.Machine> reporting = reportingMachines().toList();
    Stream.concat(
            ports(port -> !hasAnswered(port, id)).keySet().stream().map(NodeId::name),
            reporting.stream()
                .filter(one -> !one.hasAnswered(id))
                .map(MachineSessions.Machine::name))
        .forEach(name ->
            LOG.warn(
                "The pooler on {} did not pause in time, so its clients may get errors", name));
    return Stream.concat(
            ports(port -> hasAnswered(port, id) && port.blocker().isPresent()).entrySet().stream()
                .map(one -> through(one.getValue().blocker().orElseThrow(), one.getKey().name())),
            reporting.stream()
                .filter(one -> one.hasAnswered(id) && one.is(MachineState.Activity.DRAINING))
                .map(one -> through(machines.oldestTransaction(one), one.name())))
        .findFirst();
  }

  private static String through(String transaction, String machine) {
    return "%s through the pooler on %s".formatted(transaction, machine);
  }

  /**
   * Returns the application machines that must answer a request. One with no running PgBouncer is
   * left out, because it has no transaction to finish.
   */
  private Stream<MachineSessions.Machine> reportingMachines() {
    return machines.now().stream()
        .filter(one -> one.state().isPresent())
        .filter(one -> !one.is(MachineState.Activity.DOWN) || one.report().load().servers() > 0);
  }

  private static boolean hasAnswered(PoolerReport.Port port, long id) {
    return port.answered().equals(Optional.of(id));
  }

  @Override
  public synchronized void release() {
    if (request.isPresent()) {
      request = Optional.empty();
      reportChanged.run();
    }
  }

  /**
   * Returns, for each node, the first of its pooler's ports that matches. Each port is served by a
   * PgBouncer process of its own.
   */
  private SortedMap<NodeId, PoolerReport.Port> ports(Predicate<PoolerReport.Port> wanted) {
    SortedMap<NodeId, PoolerReport.Port> found = new TreeMap<>();
    for (NodeReport report : recent.get()) {
      report.pooler().stream()
          .flatMap(pooler -> pooler.ports().stream())
          .filter(wanted)
          .forEach(port -> found.putIfAbsent(report.session().node(), port));
    }
    return found;
  }
}
