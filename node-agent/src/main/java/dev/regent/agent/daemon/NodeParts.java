package dev.regent.agent.daemon;

import dev.regent.agent.linux.clock.BootClock;
import dev.regent.agent.service.Services;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.controller.actor.ClusterSystem;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The parts of a daemon that exist before its {@link DataNode} objects and its services are
 * created.
 *
 * @param cluster completes when this node's voters have started
 * @param latest supplies the cluster's settings with the current nodes, keys and API tokens, which
 *     can change while the daemon runs
 * @param exit ends the daemon for the given reason, so that its supervisor starts another
 */
record NodeParts(
    LoadResult.Loaded settings,
    BootClock clock,
    CompletableFuture<ClusterSystem> cluster,
    Supplier<ClusterSettings> latest,
    Services services,
    Consumer<String> exit) {}
