package dev.regent.agent.daemon;

import dev.regent.agent.daemon.startup.DirectoryLock;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.daemon.startup.WatchdogCheck;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.engine.opengauss.GaussEngine;
import dev.regent.agent.engine.postgres.PostgresEngine;
import dev.regent.agent.engine.postgres.layout.DataLocation;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.settings.SignedSettings;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.client.GuardClient;
import dev.regent.agent.guard.client.GuardLauncher;
import dev.regent.agent.linux.systemd.ServiceUnit;
import dev.regent.agent.service.order.SignedOrders;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes over this node's servers and prepares their services, while the voters are starting. */
record DatabaseOpener(NodeParts node, Keepers keepers) {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseOpener.class);

  /**
   * Returns the services of each database cluster.
   *
   * @throws CompletionException with a {@link Refused} as its cause, if a database cluster cannot
   *     be opened
   */
  List<DatabaseServices> openAll() {
    List<DatabaseServices> opened = new ArrayList<>();
    try {
      for (DatabaseSettings database : node.settings().cluster().databases()) {
        Optional<LocalPostgres> postgres = node.settings().local().postgres(database.name());
        opened.add(
            postgres.isPresent()
                ? withServer(database, postgres.get())
                : withoutServer(database.name()));
      }
      return opened;
    } catch (Refused refused) {
      throw new CompletionException(refused);
    }
  }

  private DatabaseServices withoutServer(DatabaseName database) throws Refused {
    node.services().start(database, keepers.ofWitness(database, node.clock()));
    try {
      return new DatabaseServices(node, database, Optional.empty());
    } catch (IOException e) {
      throw new Refused("%s: %s".formatted(database, e.getMessage()), e);
    }
  }

  private DatabaseServices withServer(DatabaseSettings database, LocalPostgres postgres)
      throws Refused {
    Path note =
        Path.of(node.settings().local().stateDirectory(), database.name().name(), "data-volume");
    try {
      Optional<String> missing = DataLocation.missingVolume(postgres, note);
      if (missing.isPresent()) {
        throw new Refused(missing.get());
      }
      DataNode dataNode = new DataNode(node, takeOver(database, DataLocation.of(postgres)));
      var services = new DatabaseServices(node, database.name(), Optional.of(dataNode));
      DataLocation.volume(postgres).remember(note);
      return services;
    } catch (IOException e) {
      throw new Refused("%s: %s".formatted(postgres.dataDirectory(), e.getMessage()), e);
    }
  }

  /** Takes over or starts the guard, along with any server that is running under it. */
  private DataNode.Server takeOver(DatabaseSettings database, LocalPostgres postgres)
      throws Refused, IOException {
    DirectoryLock lock = DirectoryLock.of(postgres);
    LocalServer server = new LocalServer(node.settings(), database, postgres);
    PostgresSettings engineSettings = server.engine(node.latest());
    GuardSettings plain = server.guard();
    GuardSettings guardSettings =
        ServiceUnit.of(System.getenv())
            .map(unit -> unit.inOwnScope(plain, database.name()))
            .orElse(plain);
    server.requireNoStranger();
    server.exposure().ifPresent(warning -> LOG.warn("{}", warning));
    DownReport down = new DownReport(database, node.cluster(), node.clock()::now);
    GuardClient guard = GuardLauncher.attach(guardSettings, LOG::info, down);
    keepers.startIn(guard, database.name());
    if (engineSettings.security().isEmpty()) {
      SignedSettings.setAside(guardSettings.stateDirectory());
      SignedOrders.discard(guardSettings.stateDirectory());
    }
    LongSupplier nanos = () -> node.clock().now().nanos();
    ManagedEngine engine =
        switch (postgres.engine()) {
          case POSTGRESQL -> PostgresEngine.open(engineSettings, guard, nanos);
          case OPENGAUSS -> new GaussEngine(engineSettings, guard, nanos);
        };
    if (engine instanceof PostgresEngine it) {
      it.server().peers().excludeIf(peer -> node.latest().get().isExcluded(peer));
    }
    engine.warnings().set(WarningCode.GUARD, GuardLauncher.warning(guardSettings));
    if (guard.holding().armed().isEmpty()) {
      engine
          .warnings()
          .set(WarningCode.NO_WATCHDOG, plain.watchdog().flatMap(WatchdogCheck::warning));
    }
    return new DataNode.Server(database, lock, plain, guard, engine);
  }
}
