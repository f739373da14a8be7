package dev.regent.agent.service.pooler.budget;

/**
 * The connections that one PgBouncer process has for one role and database.
 *
 * @param forLookups whether this pool looks up password verifiers, for which it has one connection
 * @param clients all clients, including those that are {@code waiting} for a server connection
 * @param servers all server connections, including those that are still {@code loggingIn}
 */
public record Pool(
    String database,
    String role,
    boolean forLookups,
    int clients,
    int waiting,
    long longestWaitMillis,
    int servers,
    int loggingIn) {

  /** Returns whether the pool has logged in to the server. */
  public boolean isConnected() {
    return servers > loggingIn;
  }

  /** Returns how many connections the pool would need for its present clients at this pool size. */
  int demand(int size) {
    return Math.min(forLookups ? 1 : size, servers + Math.max(0, waiting - loggingIn));
  }

  /**
   * Returns how many connections the pool would have if a burst of clients made it grow to the pool
   * size {@code size}.
   */
  int afterBurst(int size) {
    return Math.max(servers, forLookups ? 1 : size);
  }
}
