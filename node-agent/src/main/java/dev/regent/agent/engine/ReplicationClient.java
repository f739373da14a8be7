package dev.regent.agent.engine;

import dev.regent.protocol.NodeId;

/**
 * The programs on a standby's node that stream WAL from the primary. PostgreSQL lets any of them
 * confirm commits if its {@code application_name} is that of a synchronous standby. Only the WAL
 * receiver writes to the directory that a failover would promote, so only the WAL receiver uses the
 * node's name (S7).
 */
public enum ReplicationClient {
  WAL_RECEIVER,
  BASE_BACKUP;

  /**
   * Returns the {@code application_name}. A node's name cannot contain a period, so the name of a
   * base backup never equals that of a standby.
   */
  public String nameOn(NodeId node) {
    return switch (this) {
      case WAL_RECEIVER -> node.name();
      case BASE_BACKUP -> node.name() + ".base_backup";
    };
  }
}
