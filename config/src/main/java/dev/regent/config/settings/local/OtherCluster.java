package dev.regent.config.settings.local;

import dev.regent.protocol.Endpoint;
import java.util.List;

/**
 * Another cluster that this node's overview page shows beside its own.
 *
 * @param nodes the plain HTTP addresses of its nodes
 */
public record OtherCluster(String name, List<Endpoint> nodes) {}
