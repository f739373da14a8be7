package dev.regent.protocol.witness;

import dev.regent.protocol.NodeId;

/** The operator's choice of the witness that keeps WAL, its TCP port and its size limit. */
public record WitnessPlan(NodeId node, int port, long maxBytes) {
  public static final int DEFAULT_PORT = 7483;

  public static final long SMALLEST_BYTES = 64L << 20;

  /** The default limit. In effect, the store is then limited by the free space on the witness. */
  public static final long LARGEST_BYTES = 1L << 40;
}
