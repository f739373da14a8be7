package dev.regent.protocol.event;

/** The reason why a node was chosen as the primary. */
public enum GrantReason {
  /**
   * The node is the first primary of a newly formed cluster. It has the highest WAL position of all
   * data nodes, or it created the database.
   */
  FIRST,
  /**
   * The node is the best of the candidates that certainly have every acknowledged write, judged
   * first by its WAL position (S2).
   */
  BEST_CANDIDATE,
  /**
   * The node was the last to be promoted. It has every acknowledged write, so it can be chosen
   * without reports from other nodes (S2).
   */
  LAST_PROMOTED,
  /**
   * The node is the target of a switchover or a failover command, and has all the WAL that the
   * replication mode requires of a new primary (S2).
   */
  CHOSEN,
  /**
   * The node is within the permitted lag in performance mode. The event records how many bytes may
   * be lost.
   */
  WITHIN_LAG,
  /** A named operator accepted the loss of data (S3). */
  DATA_LOSS_ACCEPTED
}
