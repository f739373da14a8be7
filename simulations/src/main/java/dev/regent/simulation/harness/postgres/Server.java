package dev.regent.simulation.harness.postgres;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.nio.file.Path;

/** One PostgreSQL server of the cluster. */
public record Server(NodeId node, Endpoint endpoint, Path dataDirectory) {}
