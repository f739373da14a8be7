package dev.regent.agent.daemon;

import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.client.GuardClient;
import dev.regent.agent.keeper.KeeperSocket;
import dev.regent.agent.keeper.PermitFile;
import dev.regent.agent.linux.clock.BootClock;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.TraversableDirectories;
import dev.regent.agent.service.Service;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.permit.PermitStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.channels.Selector;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the keeper of each database in which this node takes part (G1). A data node's keeper
 * runs in its guard, and a witness's keeper runs in the daemon.
 */
final class Keepers {
  private static final Logger LOG = LoggerFactory.getLogger(Keepers.class);

  private final Map<DatabaseName, Place> places = new HashMap<>();
  private final Supplier<ClusterSettings> latest;

  /** Where a keeper listens, and the memory that it shares with its voter. */
  private record Place(Endpoint endpoint, Path file, PermitStore store) {}

  /**
   * Opens the memory-mapped file through which each voter permits its keeper to extend a lease
   * grant (see {@link PermitStore}). If that fails, the node must not start. The keeper in a guard
   * that is still running may be recording extensions in that file, and a voter that cannot read
   * them would take its grant for expired too early.
   */
  Keepers(LoadResult.Loaded settings, Supplier<ClusterSettings> latest) throws Refused {
    this.latest = latest;
    NodeSettings self = settings.cluster().node(settings.local().self()).orElseThrow();
    for (DatabaseSettings database : settings.cluster().databases()) {
      if (database.nodes().contains(self.id())) {
        Path run = Path.of(settings.local().runDirectory(), database.name().name());
        try {
          open(database.name(), run, settings.cluster().keeperEndpoint(self, database.name()));
        } catch (IOException e) {
          throw new Refused(
              "cannot prepare the lease renewal in %s: %s".formatted(run, Failure.describe(e)), e);
        }
      }
    }
  }

  private void open(DatabaseName database, Path run, Endpoint named) throws IOException {
    TraversableDirectories.makeOwn(run);
    Optional<Path> file = PermitFile.provide(run);
    if (file.isEmpty()) {
      LOG.warn(
          "{}: neither {} nor /dev/shm is a tmpfs, so only the daemon answers lease renewals here",
          database,
          run);
      return;
    }
    Endpoint endpoint =
        new Endpoint(InetAddress.getByName(named.host()).getHostAddress(), named.port());
    places.put(database, new Place(endpoint, file.get(), PermitFile.map(file.get())));
  }

  private Optional<Place> place(DatabaseName database) {
    return Optional.ofNullable(places.get(database));
  }

  KeeperLink link(DatabaseName database) {
    return place(database)
        .<KeeperLink>map(place ->
            new KeeperLink.Shared(
                place.store(),
                place.endpoint(),
                new SecureRandom(),
                node -> latest.get().isExcluded(node)))
        .orElse(KeeperLink.NONE);
  }

  /**
   * Has the guard run this node's keeper. If the guard refuses, only the daemon answers lease
   * renewals on this node.
   */
  void startIn(GuardClient guard, DatabaseName database) {
    place(database)
        .ifPresent(place -> {
          if (guard.keep(place.file(), place.endpoint())
              instanceof Guard.Answer.Refused(String reason)) {
            LOG.warn(
                "The guard does not answer lease renewals, so only the daemon does: {}", reason);
          }
        });
  }

  /** Returns the service that runs a witness's keeper. */
  Service ofWitness(DatabaseName database, BootClock clock) {
    return tasks ->
        place(database)
            .ifPresent(place ->
                tasks.every(
                    "keeper-" + database, Duration.ofSeconds(5), () -> serve(place, clock)));
  }

  private static void serve(Place place, BootClock clock) {
    Libc.hurry();
    try (KeeperSocket socket = KeeperSocket.open(place.endpoint(), place.store(), clock::now);
        Selector selector = Selector.open()) {
      socket.register(selector);
      while (!Thread.currentThread().isInterrupted()) {
        selector.select(_ -> {});
        socket.receive((_, _) -> {});
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
