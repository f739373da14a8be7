package dev.regent.protocol.pooler;

import java.util.Optional;

/**
 * How every data node runs PgBouncer.
 *
 * @param port the first of three consecutive ports
 * @param poolSize the server connections for each port, role and database; absent if it is to
 *     follow from {@code max_connections}
 */
public record PoolerPlan(int port, Optional<Integer> poolSize) {
  public static final int DEFAULT_PORT = 6432;

  public int port(PoolerPort which) {
    return switch (which) {
      case TRANSACTION -> port;
      case SESSION -> port + 1;
      case READ -> port + 2;
    };
  }
}
