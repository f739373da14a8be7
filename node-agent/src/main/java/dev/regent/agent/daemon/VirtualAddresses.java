package dev.regent.agent.daemon;

import dev.regent.agent.address.clients.ClientTracker;
import dev.regent.agent.address.clients.DataNodePeers;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.client.GuardClient;
import dev.regent.agent.pooler.PoolerService;
import dev.regent.agent.pooler.address.PoolerAddress;
import dev.regent.agent.postgres.PostgresEngine;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.VipSettings;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.http.view.ReadersAddressOwner;
import dev.regent.controller.role.PoolerRules;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.report.WarningCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The daemon's work for the virtual addresses of one data node. The guard holds the VIP, and the
 * daemon holds the addresses for readers and the pooler's address. The daemon also tracks the
 * clients of all three (E2).
 */
final class VirtualAddresses {
  private final DatabaseSettings database;
  private final ManagedEngine engine;
  private final GuardClient guard;
  private volatile Optional<PoolerAddress> pooler = Optional.empty();
  private volatile Optional<ClientTracker> clients = Optional.empty();

  VirtualAddresses(DatabaseSettings database, ManagedEngine engine, GuardClient guard) {
    this.database = database;
    this.engine = engine;
    this.guard = guard;
  }

  /** Watches the VIP and holds the addresses for readers, until the threads are interrupted. */
  List<Thread> start(ClusterSystem cluster, DataNode.AgentWiring wiring, Path runDirectory) {
    clients =
        Optional.of(
            ClientTracker.among(
                new DataNodePeers(cluster, database.name(), wiring.clock()::now),
                runDirectory,
                problem -> engine.warnings().set(WarningCode.CLIENT_LIST, problem)));
    trackClients(Optional.empty());
    VoterView voter = cluster.view(database.name());
    List<Thread> threads = new ArrayList<>();
    database.vip().ifPresent(vip -> threads.add(watch(vip, wiring)));
    database
        .vip()
        .filter(vip -> !vip.readers().isEmpty())
        .map(vip ->
            new ReadersAddress(
                vip, () -> isForReaders(voter, wiring), engine.warnings(), this::added))
        .ifPresent(readers -> threads.add(readers.start()));
    return threads;
  }

  private Thread watch(VipSettings vip, DataNode.AgentWiring wiring) {
    VipWatch watch = new VipWatch(vip, engine.warnings(), wiring.clock()::now);
    guard.onVipAnswered(answer -> {
      watch.answered(answer);
      added();
      if (answer instanceof Guard.Answer.Done && engine instanceof PostgresEngine postgres) {
        postgres.pgbouncers().atVip();
      }
    });
    return watch.start();
  }

  private void trackClients(Optional<String> poolerAddress) {
    List<String> all = new ArrayList<>();
    database.vip().map(VipSettings::addresses).ifPresent(all::addAll);
    database.vip().map(VipSettings::readers).ifPresent(all::addAll);
    poolerAddress.ifPresent(all::add);
    clients.ifPresent(tracker -> tracker.track(all));
  }

  private void added() {
    clients.ifPresent(ClientTracker::added);
  }

  private static boolean isForReaders(VoterView voter, DataNode.AgentWiring wiring) {
    return voter
        .state()
        .flatMap(state -> ReadersAddressOwner.of(state, wiring.clock().now()))
        .equals(Optional.of(wiring.self()));
  }

  /** Holds the pooler's address when it is this node's turn, until the thread is interrupted. */
  Thread startForPooler(
      PoolerService service,
      PoolerService.Link link,
      ClusterSettings cluster,
      Runnable sendReport) {
    var conflicts = new PoolerPortConflicts(cluster, _ -> Optional.empty());
    Function<String, Optional<String>> conflict =
        text -> PoolerRules.malformed(text).or(() -> conflicts.ofAddress(database.name(), text));
    var address =
        new PoolerAddress(
            service,
            new PoolerAddress.Link(
                link.voter(),
                link.inForce(),
                link.clock(),
                engine.warnings(),
                service.listenAddresses(),
                conflict));
    pooler = Optional.of(address);
    return address.start(() -> {
      sendReport.run();
      trackClients(
          address.report().map(AddressReport::address).filter(it -> conflict.apply(it).isEmpty()));
      added();
    });
  }

  /** Adds this node's part in the pooler's address to a report. Never blocks. */
  PoolerReport complete(PoolerReport report) {
    return report.with(pooler.flatMap(PoolerAddress::report));
  }

  /** Returns why this node could not take a new address for the pooler. */
  Optional<String> poolerObstacle(String address) {
    return pooler.flatMap(service -> service.obstacle(address));
  }

  /** Gives up the pooler's address, because the pooler is about to stop. */
  void stopForPooler() {
    pooler.ifPresent(PoolerAddress::stop);
  }

  void close() {
    clients.ifPresent(ClientTracker::close);
  }
}
