package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.PoolerPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pooler of an application machine, which is a machine outside the cluster that runs PgBouncer
 * for its own applications. It talks only to the PostgreSQL servers of the data nodes. From each of
 * them it fetches a {@link RouteNotice}, which says whether that server takes writes or reads, and
 * which has the pooler's settings.
 */
public final class ApplicationPooler {
  static final String HOST = "localhost";

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationPooler.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final Path file;
  private final PoolerPorts ports;
  private final Map<Peer, ServerWatch> watches = new ConcurrentHashMap<>();
  private volatile MachineKey key;
  private volatile Optional<PortSettings> settings = Optional.empty();
  private Optional<PoolerPlan> plan = Optional.empty();
  private List<String> problems = List.of();

  /** Reads the machine's key from a file. */
  public ApplicationPooler(Path file) throws IOException {
    this.file = file;
    this.key = MachineKey.read(file);
    this.ports =
        new PoolerPorts(new PgBouncerSupervisor.Systemd(key.database()), HOST, new Machine());
  }

  /** Runs until the thread is interrupted, and then leaves PgBouncer running. */
  public void run() {
    LOG.info("Following the cluster {} as {}", key.database(), key.name());
    try (ports) {
      Periodic.repeat(
          INTERVAL,
          () -> {
            report(reconcile());
            return INTERVAL;
          });
    } finally {
      watches.values().forEach(ServerWatch::close);
    }
  }

  private List<String> reconcile() {
    try {
      Optional<RouteNotice> notice = routing().ofPrimary();
      if (notice.isPresent()) {
        follow(notice.get());
      }
      watch(key.servers());
      return plan.isPresent() ? ports.run(plan.get()) : List.of();
    } catch (IOException failed) {
      return List.of(String.valueOf(failed.getMessage()));
    }
  }

  private void follow(RouteNotice notice) throws IOException {
    plan = Optional.of(notice.plan());
    settings =
        Optional.of(
            new PortSettings(
                notice.share(),
                notice.verifiesServers(),
                notice.authority(),
                new PortSettings.OnApplicationMachine(
                    key.with(List.of()), lookupDatabase(notice), notice.rules())));
    if (!notice.servers().equals(key.servers())) {
      key = key.with(notice.servers());
      key.write(file);
    }
  }

  /**
   * Returns the database in which PgBouncer looks up the roles of its clients. It is the database
   * to which this pooler was connected when it fetched this notice from the primary.
   */
  private String lookupDatabase(RouteNotice notice) {
    return watches.values().stream()
        .filter(
            watch -> watch.recentAnswer().filter(last -> last.notice().equals(notice)).isPresent())
        .map(ServerWatch::database)
        .findFirst()
        .or(() -> settings.map(last -> last.logins().database()))
        .orElse(MaintenanceDatabase.USUAL);
  }

  private void watch(List<Peer> servers) {
    for (Peer gone : watches.keySet().stream().filter(one -> !servers.contains(one)).toList()) {
      Optional.ofNullable(watches.remove(gone)).ifPresent(ServerWatch::close);
    }
    for (Peer server : servers) {
      if (!watches.containsKey(server)) {
        var watch =
            new ServerWatch(server, key, () -> MachineState.of(ports.reports()), ports::wake);
        watches.put(server, watch);
        watch.start();
      }
    }
  }

  private void report(List<String> now) {
    now.stream().distinct().filter(problem -> !problems.contains(problem)).forEach(LOG::warn);
    problems = now;
  }

  private NoticeRouting routing() {
    SequencedMap<NodeId, RouteNotice> notices = new LinkedHashMap<>();
    watches.values().stream()
        .flatMap(watch -> watch.recentAnswer().stream())
        .sorted(ServerWatch.Answer.OLDEST_FIRST)
        .forEach(answer -> notices.putFirst(answer.node(), answer.notice()));
    return new NoticeRouting(notices);
  }

  /**
   * Gives each {@link PortController}, which manages the PgBouncer process of one port, what it
   * needs to know about this machine and the servers.
   */
  private final class Machine implements PortController.Surroundings {
    @Override
    public Optional<NoticeRouting> routing() {
      boolean isInformed = watches.values().stream().allMatch(ServerWatch::hasTried);
      return isInformed ? Optional.of(ApplicationPooler.this.routing()) : Optional.empty();
    }

    @Override
    public List<Peer> servers() {
      return key.servers();
    }

    @Override
    public PortSettings settings() {
      return settings.orElseThrow();
    }

    /**
     * Does nothing, because the machine's state is sent to each server anyway, with the next query
     * that fetches the server's notice (see {@link ServerWatch}).
     */
    @Override
    public void reportChanged() {}
  }
}
