package dev.regent.simulation.harness.cluster;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.control.Timings;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.probes.ClientDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** A cluster that runs on this machine. Closing it stops all its processes, in any state. */
public final class LocalCluster implements ManagedCluster, AutoCloseable {
  private static final Duration READY_LIMIT = Duration.ofMinutes(3);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private static final Duration REHEARSAL_LIMIT = Duration.ofSeconds(30);

  /** The time that a daemon gets to exit if it writes the class-data archive at its shutdown. */
  private static final Duration RECORD_LIMIT = Duration.ofSeconds(90);

  private final ClusterPlan plan;
  private final ClusterFiles files;
  private final HttpNodes http;
  private final Consumer<String> say;
  private final Map<NodeId, DaemonSupervisor> supervisors = new TreeMap<>();

  public LocalCluster(ClusterPlan plan, Consumer<String> say) {
    this.plan = plan;
    this.files = new ClusterFiles(plan);
    this.http = new HttpNodes(plan);
    this.say = say;
  }

  public ClusterPlan plan() {
    return plan;
  }

  /**
   * Writes the files and starts all nodes.
   *
   * @param keep whether to reuse the data of an earlier demo
   */
  public void start(boolean keep) throws IOException {
    Optional<ClassArchive> archive = ClassArchive.beside(DaemonCommand.ownFlags());
    if (archive.isPresent() && !archive.get().isFresh()) {
      record(archive.get(), keep);
    }
    writeFiles(keep);
    startNodes(node -> DaemonCommand.own(archive.map(ClassArchive::use)));
  }

  /** Writes the files and starts all nodes with the given command. */
  public void start(boolean keep, DaemonStart command) throws IOException {
    writeFiles(keep);
    startNodes(node -> command);
  }

  /** Rewrites the files and starts one more node while the others keep running. */
  public void startBeside(NodeId id, DaemonStart command) throws IOException {
    files.write();
    start(plan.node(id), command);
  }

  /** Stops the node's daemon cleanly, and starts it with the given command from now on. */
  public void restart(NodeId id, DaemonStart command) {
    Optional.ofNullable(supervisors.get(id)).orElseThrow().close(STOP_LIMIT);
    start(plan.node(id), command);
  }

  private void writeFiles(boolean keep) throws IOException {
    if (keep) {
      ClusterFiles.requireNothingElse(plan.place());
    } else {
      files.clear();
    }
    files.write();
  }

  /**
   * Creates the class-data archive by running a whole cluster once. The first data node's daemon
   * records the classes that it loads, and writes them out when it exits.
   */
  private void record(ClassArchive archive, boolean keep) throws IOException {
    say.accept("creating a class-data archive for faster starts (once for each build)");
    NodeId recorder = plan.dataNodes().getFirst().id();
    writeFiles(keep);
    startNodes(node ->
        DaemonCommand.own(
            Optional.of(archive.record()).filter(flag -> node.id().equals(recorder))));
    if (Await.holds(READY_LIMIT, () -> status().filter(ClusterStatus::redundant).isPresent())) {
      rehearse();
    }
    plan.founders().stream().filter(node -> !node.id().equals(recorder)).forEach(this::kill);
    close(RECORD_LIMIT);
    archive.keepDraft();
  }

  /**
   * Performs a switchover away from the node that records the class-data archive, and then kills
   * the witness's daemon and causes a failover back. The recording node is thereby demoted, takes
   * part in deciding a failover and is promoted. The archive then has the classes for those steps,
   * which a daemon would otherwise have to load in the middle of an outage.
   */
  private void rehearse() {
    NodeId other = plan.firstServers().getLast().node();
    switchover(other);
    if (rehearsed(now -> now.redundant() && isPrimary(now, other))) {
      plan.founders().stream().filter(NodePlan::witness).forEach(this::kill);
      Signals.killPostmaster(server(other));
      rehearsed(now -> now.primary().isPresent() && !isPrimary(now, other));
    }
  }

  private boolean rehearsed(Predicate<ClusterStatus> step) {
    return Await.holds(REHEARSAL_LIMIT, () -> status().filter(step).isPresent());
  }

  private static boolean isPrimary(ClusterStatus now, NodeId node) {
    return now.primary().equals(Optional.of(node));
  }

  private void kill(NodePlan node) {
    NodeControl control = control(node.id());
    control.hold();
    control.daemon().ifPresent(Signals::kill);
  }

  private Server server(NodeId node) {
    return servers().stream().filter(one -> one.node().equals(node)).findFirst().orElseThrow();
  }

  public void startNodes(Function<NodePlan, DaemonStart> commands) {
    for (NodePlan node : plan.founders()) {
      start(node, commands.apply(node));
    }
  }

  /**
   * Starts the spare nodes, which are not members of the cluster until they are added, and returns
   * when they answer.
   *
   * @throws dev.regent.simulation.harness.os.DrillFailed if that takes too long
   */
  public void startSpares() {
    startSpares(
        DaemonCommand.own(ClassArchive.beside(DaemonCommand.ownFlags()).map(ClassArchive::use)));
  }

  /** Starts the spare nodes with the given command, and returns when they answer. */
  public void startSpares(DaemonStart command) {
    if (plan.secured() && !plan.spares().isEmpty()) {
      files.listSpares();
    }
    plan.spares().forEach(spare -> start(plan.node(spare), command));
    plan.spares()
        .forEach(spare ->
            Await.until(
                READY_LIMIT,
                spare + " answers",
                () -> http.isAnswering(plan.api(plan.node(spare)))));
  }

  private void start(NodePlan node, DaemonStart command) {
    DaemonSupervisor supervisor = new DaemonSupervisor(node, command, say);
    supervisors.put(node.id(), supervisor);
    supervisor.release();
  }

  /**
   * Returns when the cluster is redundant and the client's database exists.
   *
   * @throws CannotStart if that takes too long
   */
  public void awaitReady() {
    if (!Await.holds(READY_LIMIT, () -> status().filter(ClusterStatus::redundant).isPresent())) {
      throw new CannotStart(
          "the cluster is not ready within %d s: %s; the daemons' logs are %s"
              .formatted(
                  READY_LIMIT.toSeconds(),
                  status()
                      .map(status -> status.phase() + " " + status.missing())
                      .orElse("no majority answers"),
                  logs()));
    }
    try {
      if (plan.clients().isPresent()) {
        ClientHbaRule.admit(plan, plan.clients().get(), maintenance());
      }
      makeDatabase();
    } catch (IOException failed) {
      throw new CannotStart("cannot admit clients: " + failed.getMessage(), failed);
    } catch (SQLException failed) {
      throw new CannotStart("cannot make the client's database: " + failed.getMessage(), failed);
    }
  }

  /** Returns a superuser's login to the {@code postgres} database, which every server has. */
  private Login maintenance() {
    return new Login("regent", files.password("regent"), "postgres");
  }

  private void makeDatabase() throws SQLException {
    NodeId primary = status().flatMap(ClusterStatus::primary).orElseThrow();
    ClientDatabase.make(server(primary), maintenance(), client());
  }

  @Override
  public List<NodeId> nodes() {
    return plan.nodes().stream().map(NodePlan::id).toList();
  }

  @Override
  public List<Server> servers() {
    return plan.servers();
  }

  @Override
  public Timings timings() {
    var lease = plan.terms().profile().lease();
    return new Timings(lease.ttl(), lease.suspectTime());
  }

  @Override
  public PostgresBinaries programs() {
    return plan.programs();
  }

  @Override
  public Map<String, String> settings() {
    return plan.settings();
  }

  @Override
  public Login client() {
    return new Login(ClusterPlan.CLIENT, files.password(ClusterPlan.CLIENT), ClusterPlan.DATABASE);
  }

  @Override
  public Login superuser() {
    return new Login("regent", files.password("regent"), ClusterPlan.DATABASE);
  }

  @Override
  public NodeControl control(NodeId id) {
    NodePlan node = plan.node(id);
    DaemonSupervisor supervisor = Optional.ofNullable(supervisors.get(id)).orElseThrow();
    return new NodeControl() {
      @Override
      public Optional<Long> daemon() {
        return supervisor.pid();
      }

      @Override
      public Optional<Long> guard() {
        return NodeProcesses.guard(node.files());
      }

      @Override
      public boolean isAnswering() {
        return http.isAnswering(plan.api(node));
      }

      @Override
      public void hold() {
        supervisor.hold();
      }

      @Override
      public void release() {
        supervisor.release();
      }
    };
  }

  @Override
  public ThreadFactory threadsOn(NodeId id) {
    return plan.node(id).network().map(NetworkNamespaces::threads).orElseGet(() -> Thread::new);
  }

  @Override
  public Optional<ClusterStatus> status() {
    return http.status();
  }

  @Override
  public CommandAnswer switchover(NodeId target) {
    return http.switchover(target);
  }

  @Override
  public Optional<ClusterDirectory> directory() {
    return Optional.of(plan.place());
  }

  @Override
  public CommandAnswer ask(NodeId node, String command, Map<String, Object> fields) {
    return http.ask(plan.api(plan.node(node)), command, fields);
  }

  @Override
  public List<String> history(NodeId node) {
    return http.history(plan.api(plan.node(node)));
  }

  @Override
  public List<Path> logs() {
    return plan.nodes().stream().map(node -> node.files().daemonLog()).toList();
  }

  @Override
  public Path scratch() {
    return plan.root();
  }

  /** Stops all processes. It may be called at any time, and more than once. */
  @Override
  public void close() {
    // A primary's daemon switches over before it exits. All nodes are stopping here, so the daemons
    // get no time for that.
    close(Duration.ZERO);
  }

  private void close(Duration limit) {
    List<Thread> closing = new ArrayList<>();
    supervisors
        .values()
        .forEach(one -> closing.add(Thread.ofVirtual().start(() -> one.close(limit))));
    ClusterDirectory.join(closing);
    plan.place().endProcesses();
  }
}
