package dev.regent.agent.daemon;

import dev.regent.agent.clock.BootClock;
import dev.regent.agent.container.Container;
import dev.regent.agent.hook.DatabaseHooks;
import dev.regent.agent.notify.Notifier;
import dev.regent.agent.postgres.settings.SignedSettings;
import dev.regent.agent.sizing.Resources;
import dev.regent.agent.support.Diagnostics;
import dev.regent.agent.trust.MemberCommands;
import dev.regent.agent.trust.TrustService;
import dev.regent.agent.witness.store.StoreService;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.metrics.VoterMetrics;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.http.DatabaseAccess;
import dev.regent.controller.http.backup.BackupAccess;
import dev.regent.controller.http.health.HealthAccess;
import dev.regent.controller.http.security.NodeAction;
import dev.regent.controller.http.security.NodeRequest;
import dev.regent.controller.http.upgrade.UpgradeAccess;
import dev.regent.controller.journal.History;
import dev.regent.controller.role.PoolerRules;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.OrderCommand;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.notify.Webhook;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.ServerInfo;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The HTTP server's access to this node. */
final class NodeAccess implements DatabaseAccess {
  private final NodeId self;
  private final ClusterSettings cluster;
  private final ClusterSystem system;
  private final List<DataNode> dataNodes;
  private final BootClock clock;
  private final List<LocalPostgres> servers;
  private final List<Container> containers;
  private volatile Optional<TrustService> trust = Optional.empty();
  private volatile Optional<Diagnostics> diagnostics = Optional.empty();
  private final Optional<Path> webhookAuthorities;
  private final Map<DatabaseName, Notifier> notifiers = new ConcurrentHashMap<>();
  private final List<Consumer<HookResult>> histories = new CopyOnWriteArrayList<>();
  private final Executor blocking = task -> Thread.startVirtualThread(task);

  NodeAccess(
      LoadResult.Loaded settings, ClusterSystem system, List<DataNode> dataNodes, BootClock clock) {
    this.self = settings.local().self();
    this.cluster = settings.cluster();
    this.system = system;
    this.dataNodes = dataNodes;
    this.clock = clock;
    this.servers = settings.local().postgres();
    this.containers = LocalServer.containers(settings);
    this.webhookAuthorities = settings.local().webhookCaFile().map(Path::of);
  }

  @Override
  public List<DatabaseName> databases() {
    return cluster.databases().stream()
        .map(DatabaseSettings::name)
        .sorted(Comparator.comparing((DatabaseName name) -> !nodes(name).contains(self)))
        .toList();
  }

  private List<NodeId> nodes(DatabaseName database) {
    return cluster.databases().stream()
        .filter(one -> one.name().equals(database))
        .flatMap(one -> one.nodes().stream())
        .toList();
  }

  @Override
  public Optional<VoterState> view(DatabaseName database) {
    return system.view(database).state();
  }

  @Override
  public String downReason(DatabaseName database) {
    return switch (system.view(database).snapshot()) {
      case VoterView.Snapshot.Down down when !nodes(database).contains(self) ->
          "this node has no vote in that database and no copy of it; ask one of " + nodes(database);
      case VoterView.Snapshot.Down(var why) -> why;
      case VoterView.Snapshot.Up up -> "";
    };
  }

  @Override
  public Optional<Observations.Heard<NodeReport>> localReport(DatabaseName database) {
    return dataNode(database).flatMap(DataNode::report);
  }

  @Override
  public Optional<ServerInfo> serverInfo(DatabaseName database) {
    return dataNode(database).flatMap(DataNode::serverInfo);
  }

  @Override
  public Optional<BackupAccess> backups(DatabaseName database) {
    return dataNode(database).flatMap(DataNode::backups).map(BackupAccess.class::cast);
  }

  @Override
  public Optional<UpgradeAccess> upgrades(DatabaseName database) {
    return dataNode(database).flatMap(DataNode::upgrades).map(UpgradeAccess.class::cast);
  }

  @Override
  public Optional<HealthAccess> health(DatabaseName database) {
    return dataNode(database).flatMap(DataNode::health).map(HealthAccess.class::cast);
  }

  /** A node that has no part in a database cluster sends nothing about it. */
  void startNotifier(DatabaseName database, DatabaseHooks hooks) {
    Predicate<Webhook> isGenuine =
        webhook ->
            dataNode(database)
                .flatMap(DataNode::signedSettings)
                .map(authority -> authority.hasSigned(webhook))
                .orElse(true);
    if (nodes(database).contains(self)) {
      histories.add(hooks.history());
    }
    UnaryOperator<DatabaseState> inForce =
        dataNode(database)
            .<UnaryOperator<DatabaseState>>map(node -> node.orders()::inForce)
            .orElse(state -> state);
    var program = hooks.notifyProgram().filter(_ -> nodes(database).contains(self));
    notifiers.put(
        database,
        Notifier.start(
            new Notifier.Setup(
                cluster.name(), database, self, program, isGenuine, inForce, webhookAuthorities),
            system,
            clock::now));
  }

  @Override
  public Map<String, Optional<String>> testNotifications(DatabaseName database, String by) {
    return Objects.requireNonNull(notifiers.get(database)).test(by);
  }

  private SignedSettings signer(DatabaseName database) throws IOException {
    return dataNode(database)
        .flatMap(DataNode::signedSettings)
        .orElseThrow(() -> new IOException("it is a witness"));
  }

  private Optional<DataNode> dataNode(DatabaseName database) {
    return dataNodes.stream().filter(node -> node.database().name().equals(database)).findFirst();
  }

  @Override
  public CompletionStage<CommandResult> ask(
      DatabaseName database, Command command, Duration timeout) {
    if (view(database).isEmpty()) {
      return notTaken(downReason(database));
    }
    Optional<MemberCommands> members =
        trust.map(TrustService::memberCommands).filter(one -> one.concerns(command));
    if (members.isPresent()) {
      return CompletableFuture.supplyAsync(
          () ->
              members
                  .get()
                  .give(
                      command,
                      one -> system.ask(database, one, timeout).toCompletableFuture().join()),
          blocking);
    }
    Optional<PoolerPlan> plan = planIn(command);
    if (plan.isPresent()) {
      return CompletableFuture.supplyAsync(() -> poolerObstacle(database, plan.get()), blocking)
          .thenCompose(obstacle ->
              obstacle.isPresent()
                  ? CompletableFuture.completedFuture(
                      new CommandResult.Refused(CommandResult.Kind.UNFIT, obstacle.get()))
                  : askSigned(database, command, timeout));
    }
    return askSigned(database, command, timeout);
  }

  private CompletionStage<CommandResult> askSigned(
      DatabaseName database, Command command, Duration timeout) {
    if (cluster.security().filter(ClusterSecurity::hasAuthority).isEmpty()) {
      return system.ask(database, command, timeout);
    }
    return CompletableFuture.completedFuture(command)
        .thenComposeAsync(
            _ -> {
              try {
                Command signed = signed(database, command, Optional.of(Instant.now()));
                return system.ask(database, withSignedOrder(database, signed), timeout);
              } catch (IOException unable) {
                return notTaken(
                    "%s cannot sign this change, ask a data node that can: %s"
                        .formatted(self, unable.getMessage()));
              }
            },
            blocking);
  }

  private Command withSignedOrder(DatabaseName database, Command command) throws IOException {
    return OrderCommand.subjectOf(command).isEmpty()
        ? command
        : dataNode(database)
            .orElseThrow(() -> new IOException("it is a witness"))
            .orders()
            .signed(command);
  }

  private static Optional<PoolerPlan> planIn(Command command) {
    return switch (command) {
      case Command.Once(var wanted, var _) -> planIn(wanted);
      case Command.Try(var wanted) -> planIn(wanted);
      case Command.SetPooler set -> set.plan();
      case Command _ -> Optional.empty();
    };
  }

  private Optional<PoolerPlan> pooler(DatabaseName database) {
    return view(database).flatMap(voter -> voter.replica().state()).flatMap(DatabaseState::pooler);
  }

  /** The leader knows neither the ports of other database clusters nor this machine. */
  private Optional<String> poolerObstacle(DatabaseName database, PoolerPlan plan) {
    var conflicts = new PoolerPortConflicts(cluster, this::pooler);
    Optional<PoolerPlan> current = pooler(database);
    Optional<PoolerPlan> first = Optional.of(plan).filter(_ -> current.isEmpty());
    Optional<String> address =
        plan.address().filter(_ -> !plan.address().equals(current.flatMap(PoolerPlan::address)));
    return PoolerRules.outOfRange(plan)
        .or(() -> first.flatMap(_ -> conflicts.of(database, plan)))
        .or(() -> address.flatMap(text -> conflicts.ofAddress(database, text)))
        .or(() ->
            dataNode(database)
                .flatMap(node ->
                    first
                        .flatMap(_ -> node.pooler().flatMap(service -> service.obstacle(plan)))
                        .or(() -> address.flatMap(node.addresses()::poolerObstacle)))
                .map(why -> self + ": " + why));
  }

  @Override
  public Optional<String> stopPostgres(DatabaseName database) {
    Optional<ServerStopper> server = dataNode(database).map(DataNode::stopper);
    return server.isPresent()
        ? server.get().beginStopIfPaused()
        : Optional.of("%s runs no PostgreSQL for %s; ask a data node".formatted(self, database));
  }

  /** Returns the kind of refusal after which clients try another node. */
  private static CompletionStage<CommandResult> notTaken(String why) {
    return CompletableFuture.completedFuture(
        new CommandResult.Refused(CommandResult.Kind.NO_QUORUM, "not taken: " + why));
  }

  private Command signed(DatabaseName database, Command command, Optional<Instant> now)
      throws IOException {
    return switch (command) {
      case Command.Once(var wanted, var key) ->
          new Command.Once(signed(database, wanted, now), key);
      case Command.Try(var wanted) -> new Command.Try(signed(database, wanted, Optional.empty()));
      case Command.Notify(Notifications.Add(Webhook added), String by) ->
          new Command.Notify(new Notifications.Add(signer(database).signed(added)), by);
      case Command.OfSettings change ->
          signer(database)
              .sign(
                  change,
                  view(database)
                      .flatMap(voter -> voter.replica().state())
                      .flatMap(DatabaseState::serverSettings)
                      .orElse(ServerSettings.NONE),
                  now);
      case Command _ -> command;
    };
  }

  @Override
  public History history(DatabaseName database) {
    return system.history(database);
  }

  @Override
  public List<Milestones.Reached> milestones(DatabaseName database) {
    return system.milestones(database).all();
  }

  @Override
  public MonotonicTime now() {
    return clock.now();
  }

  @Override
  public VoterMetrics measures(DatabaseName database) {
    return system.view(database).measures();
  }

  void use(TrustService service) {
    trust = Optional.of(service);
  }

  void use(Diagnostics collector) {
    diagnostics = Optional.of(collector);
  }

  List<DataNode> dataNodes() {
    return dataNodes;
  }

  /** Shows a problem of the whole node in the status of each database cluster, or ends it. */
  void warn(WarningCode code, Optional<String> problem) {
    cluster.databases().forEach(database -> system.tell(database.name(), code, problem));
  }

  private void recordAccessChange(String text) {
    histories.forEach(history -> history.accept(HookResult.accessChanged(self, text)));
  }

  private List<DatabaseState> states() {
    return databases().stream()
        .flatMap(database -> view(database).flatMap(voter -> voter.replica().state()).stream())
        .toList();
  }

  @Override
  public Record perform(NodeRequest request) throws NodeRequest.Refused, IOException {
    if (request.action() == NodeAction.RESOURCES) {
      return Resources.of(servers, containers);
    }
    return request.action() == NodeAction.DIAGNOSTICS
        ? diagnostics.orElseThrow().collect(states())
        : trust
            .orElseThrow(() ->
                new NodeRequest.Refused(
                    "this cluster is unsecured; run regent security enable first"))
            .requests(this::recordAccessChange)
            .perform(request);
  }

  /**
   * Prepares this node's part in keeping WAL on a witness, which begins when the ledger says so.
   */
  void startWitnessWal(DatabaseName database, Path state, Optional<MemberTls> tls) {
    if (dataNode(database).isPresent()) {
      dataNode(database)
          .flatMap(DataNode::postgres)
          .ifPresent(engine -> tls.ifPresent(engine.witness()::secure));
    } else {
      StoreService.start(
          new StoreService.Node(
              cluster.node(self).orElseThrow(),
              database,
              state.resolve(database.name(), "witness-wal"),
              tls),
          system.view(database),
          problem -> system.tell(database, WarningCode.WITNESS_WAL, problem));
    }
  }
}
