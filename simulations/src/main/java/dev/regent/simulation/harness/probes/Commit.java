package dev.regent.simulation.harness.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;

/**
 * An acknowledged row, whose commit returned successfully, with or without a warning.
 *
 * @param where the server that acknowledged it, and its timeline at that time
 * @param invoked the time just before the statement was sent
 * @param acknowledged the time just after the response arrived
 */
public record Commit(Row row, Reign where, MonotonicTime invoked, MonotonicTime acknowledged) {

  /** The key of a row. */
  public record Row(int writer, int sequence) {}

  /** One uninterrupted period of a server as primary. No two such periods share a timeline (S5). */
  public record Reign(NodeId node, int timeline) {}
}
