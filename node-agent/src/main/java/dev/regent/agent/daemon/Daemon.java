package dev.regent.agent.daemon;

import akka.actor.typed.ActorSystem;
import dev.regent.agent.clock.BootClock;
import dev.regent.agent.daemon.security.LocalHttpProxy;
import dev.regent.agent.daemon.security.RootSocket;
import dev.regent.agent.daemon.startup.DeferredStart;
import dev.regent.agent.daemon.startup.DirectoryLock;
import dev.regent.agent.daemon.startup.NodeDirectories;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.hook.DatabaseHooks;
import dev.regent.agent.os.Account;
import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.postgres.layout.DataLocation;
import dev.regent.agent.process.Failure;
import dev.regent.agent.process.Priority;
import dev.regent.agent.process.Supervisor;
import dev.regent.agent.shutdown.NodeShutdown;
import dev.regent.agent.support.Diagnostics;
import dev.regent.agent.systemd.ServiceUnit;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.actor.ClusterSetup;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.actor.StartRefused;
import dev.regent.controller.http.HttpOptions;
import dev.regent.controller.http.HttpServer;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.journal.JournalRefused;
import dev.regent.controller.task.WorkCounter;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon of one node.
 *
 * <p>If it dies, the guard and PostgreSQL keep running. Either the next daemon takes them over, or
 * the guard fences the server before the lease ends (H3). {@link NodeShutdown} describes what the
 * daemon does when it is told to stop.
 */
public final class Daemon implements AutoCloseable {
  /** The exit code that asks a supervisor to start the daemon again. */
  public static final int TRY_AGAIN = 75;

  private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

  /** How long HTTP waits at startup, to leave the CPU to an expiring lease. */
  private static final Duration LEASE_FIRST = Duration.ofMillis(1500);

  private final NodeSecurity security;
  private final LoadResult.Loaded settings;
  private final BootClock clock = BootClock.open();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final List<DataNode> dataNodes = new ArrayList<>();
  private final List<ActorSystem<?>> agents = new ArrayList<>();
  private final DirectoryLock lock;
  private final Keepers keepers;
  private final Journal journal;
  private final Optional<MemberTls> tls;
  private final ClusterSystem cluster;
  private final CompletableFuture<ClusterSystem> started = new CompletableFuture<>();
  private final NodeAccess access;
  private final List<RootSocket> sockets = new ArrayList<>();

  /** From here on, the loss of a guard is expected. */
  private volatile boolean exiting;

  private Daemon(Path file, LoadResult.Loaded settings) throws Refused {
    this.settings = settings;
    WorkCounter.FILE_VISITS.readFrom(Account::visits);
    WorkCounter.FSYNCS.readFrom(PostgresFiles::fsyncs);
    awaitVolumes();
    this.lock = DirectoryLock.inside(Path.of(settings.local().stateDirectory()));
    createDirectories();
    this.security = new NodeSecurity(file, settings);
    this.keepers = new Keepers(settings, security.latest());
    CompletableFuture<List<DataNode>> opening =
        CompletableFuture.supplyAsync(this::openDataNodes, Thread::startVirtualThread);
    CompletableFuture<Optional<MemberTls>> readying =
        CompletableFuture.supplyAsync(security::readyTls, Thread::startVirtualThread);
    this.journal = Journal.open(settings.local().journal());
    this.tls = await(readying);
    this.cluster = startCluster();
    started.complete(cluster);
    await(opening).forEach(dataNodes::add);
    this.access = new NodeAccess(settings, cluster, List.copyOf(dataNodes), clock);
    access.use(new Diagnostics(file, settings));
    startAgents();
    dataNodes.forEach(node -> node.awaitLease(LEASE_FIRST));
    serveHttp();
    DeferredStart.begin(settings.cluster(), settings.local().self(), cluster);
    checkDisk();
    new AddressWatch(settings.cluster(), settings.local().self(), cluster).start();
  }

  /**
   * Runs a node until it is told to stop, and returns the exit code.
   *
   * @param services additional sockets for root, by name, each with a non-blocking handler for its
   *     connections
   */
  public static int run(Path file, Map<String, Consumer<SocketChannel>> services) {
    // pgjdbc sends the JVM's time zone, and a server refuses the session if it does not know that
    // zone, as with IST. Every server knows GMT. The log has already read the local zone.
    TimeZone.setDefault(TimeZone.getTimeZone("GMT"));

    switch (ConfigLoader.load(file.toAbsolutePath())) {
      case LoadResult.Invalid invalid -> {
        System.err.println(invalid.message());
        return 2;
      }
      case LoadResult.Loaded loaded -> {
        raisePriority();
        return run(file.toAbsolutePath(), loaded, services);
      }
    }
  }

  private static int run(
      Path file, LoadResult.Loaded settings, Map<String, Consumer<SocketChannel>> services) {
    try (Daemon daemon = new Daemon(file, settings)) {
      Runtime.getRuntime().addShutdownHook(new Thread(daemon::end, "stop"));
      daemon.handleSignals();
      services.forEach((name, taker) -> daemon.listen(run -> RootSocket.open(run, name, taker)));
      NodeSettings self = settings.cluster().node(settings.local().self()).orElseThrow();
      LOG.info("ready node={} http={}", self.id(), self.httpEndpoint());
      Supervisor.of(System.getenv())
          .map(it -> new SupervisorHeartbeat(it, () -> daemon.cluster.system().executionContext()))
          .ifPresent(SupervisorHeartbeat::start);
      daemon.ended.await();
      return 0;
    } catch (Refused | JournalRefused | StartRefused | HttpServer.CannotListen refused) {
      System.err.println("regent: " + refused.getMessage());
      LOG.error("refused to start: {}", refused.getMessage());
      return 1;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return 0;
    } finally {
      LogFlusher.print();
    }
  }

  private static void raisePriority() {
    try {
      Priority.raise();
    } catch (IOException refused) {
      LOG.info("Cannot raise the CPU priority: {}", Failure.describe(refused));
    }
  }

  private void handleSignals() {
    Map<DatabaseName, ServerStopper> servers =
        dataNodes.stream()
            .collect(Collectors.toMap(node -> node.database().name(), DataNode::stopper));
    new NodeShutdown(access, settings.cluster(), settings.local().self(), servers)
        .handleSignals(System.getenv(), this::stopGuards);
  }

  private void stopGuards(Set<DatabaseName> stopped) {
    exiting = true;
    dataNodes.stream()
        .filter(node -> stopped.contains(node.database().name()))
        .forEach(DataNode::stopGuard);
  }

  /**
   * Waits for the volumes, because nothing may be created where one is still to be mounted. An
   * existing guard shows that its volume is mounted.
   */
  private void awaitVolumes() throws Refused {
    var local = settings.local();
    List<Path> directories = new ArrayList<>();
    for (DatabaseSettings database : settings.cluster().databases()) {
      local
          .postgres(database.name())
          .filter(_ ->
              !Files.exists(
                  GuardFiles.socketIn(Path.of(local.runDirectory(), database.name().name()))))
          .ifPresent(postgres -> directories.add(Path.of(postgres.dataDirectory())));
    }
    Optional<ServiceUnit> unit = ServiceUnit.of(System.getenv());
    if (unit.isPresent() && !directories.isEmpty()) {
      directories.addAll(List.of(Path.of(local.stateDirectory()), Path.of(local.logDirectory())));
      try {
        unit.get().awaitMounts(directories);
      } catch (IOException e) {
        throw new Refused(String.valueOf(e.getMessage()), e);
      }
    }
  }

  private void end() {
    exiting = true;
    ended.countDown();
    LogFlusher.print();
  }

  private void createDirectories() throws Refused {
    var local = settings.local();
    new NodeDirectories(
            Path.of(local.stateDirectory()),
            Path.of(local.runDirectory()),
            Path.of(local.logDirectory()))
        .prepare();
  }

  private List<DataNode> openDataNodes() {
    var start = new DataNode.Start(started, clock, security.latest(), keepers);
    List<DataNode> opened = new ArrayList<>();
    try {
      for (DatabaseSettings database : settings.cluster().databases()) {
        Optional<LocalPostgres> postgres = settings.local().postgres(database.name());
        if (postgres.isPresent()) {
          opened.add(openDataNode(database, postgres.get(), start));
        } else {
          keepers.serve(database.name(), clock);
        }
      }
      return opened;
    } catch (Refused refused) {
      throw new CompletionException(refused);
    }
  }

  private DataNode openDataNode(
      DatabaseSettings database, LocalPostgres postgres, DataNode.Start start) throws Refused {
    Path note = Path.of(settings.local().stateDirectory(), database.name().name(), "data-volume");
    try {
      Optional<String> missing = DataLocation.missingVolume(postgres, note);
      if (missing.isPresent()) {
        throw new Refused(missing.get());
      }
      DataNode node = DataNode.open(settings, database, DataLocation.of(postgres), start);
      DataLocation.volume(postgres).remember(note);
      return node;
    } catch (IOException e) {
      throw new Refused("%s: %s".formatted(postgres.dataDirectory(), e.getMessage()), e);
    }
  }

  private static <T> T await(CompletableFuture<T> opening) throws Refused {
    try {
      return opening.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof Refused refused) {
        throw refused;
      }
      throw failed;
    }
  }

  private ClusterSystem startCluster() throws Refused {
    return ClusterSystem.start(
        new ClusterSetup(
            settings.cluster(),
            settings.settingsHash(),
            settings.local().self(),
            journal,
            Path.of(settings.local().stateDirectory()),
            machine(settings.local()),
            clock::now,
            InstantSource.system(),
            new SecureRandom(),
            security.latest(),
            tls,
            keepers::link));
  }

  /** Returns the machine's identity (L6): its machine-id, or else the state directory's path. */
  public static String machine(LocalSettings local) throws Refused {
    try {
      Path id = Path.of("/etc/machine-id");
      return Files.exists(id)
          ? Files.readString(id).strip()
          : Path.of(local.stateDirectory()).toRealPath().toString();
    } catch (IOException e) {
      throw new Refused("cannot identify this machine: " + e.getMessage(), e);
    }
  }

  private void startAgents() {
    var local = settings.local();
    for (DatabaseSettings database : settings.cluster().databases()) {
      DatabaseHooks hooks = DatabaseHooks.start(local, database.name(), cluster, clock::now);
      access.startNotifier(database.name(), hooks);
      access.startWitnessWal(database.name(), Path.of(local.stateDirectory()), tls);
      var wiring =
          new DataNode.AgentWiring(local.self(), local.stateDirectory(), hooks, clock, this::lost);
      for (DataNode node : dataNodes) {
        if (node.database().equals(database)) {
          agents.add(node.start(cluster, settings.cluster(), wiring));
          node.expireKept(local.asideRetention());
        }
      }
    }
  }

  private void checkDisk() {
    var local = settings.local();
    List<Path> needed = List.of(Path.of(local.stateDirectory()), Path.of(local.runDirectory()));
    DiskCheck disk = new DiskCheck(needed);
    disk.start(found -> access.warn(WarningCode.NOT_WRITABLE, found));
    new TaskWatch(disk).start(found -> access.warn(WarningCode.CHECK_FAILING, found));
  }

  /** Exits, because a daemon without its guard must not act (H3). The supervisor restarts it. */
  private void lost(String why) {
    if (exiting) {
      return;
    }
    LOG.error("the daemon is exiting: {}", why);
    LogFlusher.print();
    Runtime.getRuntime().halt(TRY_AGAIN);
  }

  /**
   * Serves HTTP on the voters' ActorSystem. If a port is in use, the daemon refuses to start,
   * unless PostgreSQL is already running. In that case it continues without HTTP and retries.
   */
  private void serveHttp() throws Refused {
    HttpOptions plain = HttpOptions.of(settings.cluster(), settings.local());
    List<HttpService> services = new ArrayList<>();
    services.add(new HttpService(access, plain, HealthHandover.start(dataNodes, access, clock)));
    cluster.listen(services.getFirst());
    if (tls.isPresent()) {
      security.start(tls.get(), access, cluster, this::lost);
      services.add(new HttpService(access, forCommands(tls.get()), HttpService.Turns.ALWAYS));
      cluster.listen(services.getLast());
    }
    NodeSettings self = settings.cluster().node(settings.local().self()).orElseThrow();
    tls.ifPresent(keys -> listen(run -> LocalHttpProxy.open(run, keys, self)));
    boolean running = dataNodes.stream().anyMatch(DataNode::wasRunning);
    if (!running) {
      services.forEach(HttpService::requireFirst);
    }
  }

  /** Opens a socket for root. The node keeps running if that fails. */
  private void listen(Opening socket) {
    Path run = Path.of(settings.local().runDirectory());
    try {
      sockets.add(socket.in(run));
    } catch (IOException e) {
      LOG.error("cannot create root's socket in {}: {}", run, e.getMessage());
    }
  }

  private interface Opening {
    RootSocket in(Path runDirectory) throws IOException;
  }

  private HttpOptions forCommands(MemberTls keys) {
    return HttpOptions.of(settings.cluster(), settings.local(), keys, security.latest());
  }

  @Override
  public void close() {
    agents.forEach(ActorSystem::terminate);
    cluster.close();
    try {
      for (RootSocket socket : sockets) {
        socket.close();
      }
      for (DataNode node : dataNodes) {
        node.close();
      }
      journal.close();
      lock.close();
    } catch (IOException e) {
      LOG.warn("while closing: {}", e.getMessage());
    }
  }
}
