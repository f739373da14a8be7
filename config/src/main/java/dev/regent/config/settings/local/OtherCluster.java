package dev.regent.config.settings.local;

import dev.regent.protocol.Endpoint;
import java.util.List;

/**
 * A cell that this node's page shows beside its own.
 *
 * @param nodes where they answer plain HTTP
 */
public record OtherCluster(String name, List<Endpoint> nodes) {}
