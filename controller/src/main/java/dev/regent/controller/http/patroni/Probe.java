package dev.regent.controller.http.patroni;

import java.util.Optional;

/** Patroni's health checks. Each asks about the node that receives it. */
public enum Probe {
  /** This node is the writable primary. */
  PRIMARY,
  /** Patroni's leader of a standby cluster. This check never passes. */
  STANDBY_LEADER,
  REPLICA,
  READ_ONLY,
  /**
   * This node is in the synchronous set. Regent always uses quorum commit, so {@code /quorum} means
   * the same.
   */
  SYNCHRONOUS,
  READ_ONLY_SYNC,
  ASYNCHRONOUS,
  HEALTH,
  LIVENESS,
  READINESS,
  /** Regent's own path: the managed pooler on this node takes clients. */
  POOLER,
  /** Gives information only, and always passes. */
  PATRONI;

  /** Returns the check for a path, which has no leading slash. */
  public static Optional<Probe> of(String path) {
    return switch (path) {
      case "", "primary", "read-write", "master", "leader" -> Optional.of(PRIMARY);
      case "standby-leader", "standby_leader" -> Optional.of(STANDBY_LEADER);
      case "replica" -> Optional.of(REPLICA);
      case "read-only" -> Optional.of(READ_ONLY);
      case "synchronous", "sync", "quorum" -> Optional.of(SYNCHRONOUS);
      case "read-only-sync", "read-only-synchronous", "read-only-quorum" ->
          Optional.of(READ_ONLY_SYNC);
      case "asynchronous", "async" -> Optional.of(ASYNCHRONOUS);
      case "health" -> Optional.of(HEALTH);
      case "liveness" -> Optional.of(LIVENESS);
      case "readiness" -> Optional.of(READINESS);
      case "pooler" -> Optional.of(POOLER);
      case "patroni" -> Optional.of(PATRONI);
      default -> Optional.empty();
    };
  }
}
