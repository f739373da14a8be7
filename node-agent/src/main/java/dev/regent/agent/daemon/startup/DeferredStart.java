package dev.regent.agent.daemon.startup;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.serialization.WireFormat;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ServerSettings;
import java.time.Duration;
import java.util.Optional;

/**
 * Runs the parts of a daemon's startup that can wait until a primary accepts clients. Deferring
 * them shortens the outage when all machines restart.
 */
public final class DeferredStart {
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

  private DeferredStart() {}

  /** Starts the deferred work in the background. */
  public static void begin(ClusterSettings cluster, NodeId self, ClusterSystem system) {
    Optional<DatabaseSettings> voting =
        cluster.databases().stream().filter(one -> one.isVoter(self)).findFirst();
    EssentialThreads.platform(
            "deferred-start",
            () -> {
              // Only voters join Akka Cluster, because its resolver counts on their majority.
              if (voting.isPresent()) {
                system
                    .view(voting.get().name())
                    .await(DeferredStart::hasHeardPrimary, LONGEST_WAIT);
                system.join();
              }
              WireFormat.prepareForRoleChange(
                  voting
                      .flatMap(one -> system.view(one.name()).state())
                      .flatMap(voter -> voter.replica().accepted())
                      .filter(entry ->
                          entry
                              .state()
                              .serverSettings()
                              .filter(ServerSettings::isLarge)
                              .isEmpty()));
            })
        .start();
  }

  private static boolean hasHeardPrimary(VoterState voter) {
    return voter.observations().reports().values().stream()
        .anyMatch(heard -> heard.what().isWritable() && heard.what().open());
  }
}
