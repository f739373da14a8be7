package dev.regent.agent.service;

import dev.regent.controller.task.BackgroundThreads;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.report.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The running services of a daemon, in the order of their start. This class is thread-safe. */
public final class Services implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Services.class);

  /**
   * How long to wait for interrupted tasks. A task that hangs, as it may on a failed disk, must not
   * keep the services from being closed.
   */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(1);

  private final List<Started> started = new CopyOnWriteArrayList<>();

  private record Started(Optional<DatabaseName> database, Service service, Tasks tasks) {}

  /** Starts a service of the whole node. If that fails, it is closed, and the failure is thrown. */
  public void start(Service service) {
    start(new Started(Optional.empty(), service, new Tasks()));
  }

  /**
   * Starts a service of one database cluster. If that fails, it is closed, and the failure is
   * thrown.
   */
  public void start(DatabaseName database, Service service) {
    start(new Started(Optional.of(database), service, new Tasks()));
  }

  private void start(Started next) {
    started.add(next);
    try {
      next.service().start(next.tasks());
    } catch (RuntimeException failed) {
      stop(List.of(next));
      throw failed;
    }
  }

  /** Returns the service of a database cluster that has this type, if the node runs one. */
  public <T> Optional<T> find(DatabaseName database, Class<T> type) {
    return of(database).filter(type::isInstance).map(type::cast).findFirst();
  }

  /** Passes an agent's report to the services of its database cluster. Never blocks. */
  public void report(DatabaseName database, NodeReport report) {
    of(database).forEach(service -> service.report(report));
  }

  private Stream<Service> of(DatabaseName database) {
    Optional<DatabaseName> wanted = Optional.of(database);
    return started.stream().filter(one -> one.database().equals(wanted)).map(Started::service);
  }

  /** Interrupts all tasks, waits briefly for them, and closes the services in reverse order. */
  @Override
  public void close() {
    stop(List.copyOf(started).reversed());
  }

  private void stop(List<Started> services) {
    started.removeAll(services);
    List<Thread> threads = services.stream().flatMap(one -> one.tasks().stop().stream()).toList();
    for (Thread thread : BackgroundThreads.await(threads, STOP_LIMIT)) {
      LOG.debug("The background task {} has not ended yet", thread.getName());
    }
    for (Started one : services) {
      try {
        one.service().close();
      } catch (RuntimeException failed) {
        LOG.error("A service of the daemon was not closed cleanly", failed);
      }
    }
  }
}
