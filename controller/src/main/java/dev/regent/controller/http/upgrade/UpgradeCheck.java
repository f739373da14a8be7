package dev.regent.controller.http.upgrade;

import dev.regent.protocol.SystemId;
import java.util.List;
import java.util.Optional;

/**
 * Asks one data node to check or prepare an upgrade. The work can outlast a request, so the caller
 * repeats the same request until the answer is complete.
 *
 * @param id tells a repeated request from a new one
 * @param to the new major version
 * @param binDirectory the new binaries; by default, where the distribution puts them
 * @param systemId the system identifier of the new database cluster, which the primary returns when
 *     it has been prepared; absent until then
 * @param online whether the upgrade uses logical replication
 */
public record UpgradeCheck(
    String id,
    Step step,
    int to,
    Optional<String> binDirectory,
    Optional<SystemId> systemId,
    boolean online) {
  /** What the node is to do. */
  public enum Step {
    /** Examine the node, and rehearse the upgrade if it is the primary. This changes nothing. */
    CHECK,
    /** Examine the node, and prepare it for the upgrade that the ledger will start. */
    PREPARE,
    /** Undo the preparation for an upgrade that the ledger has not started. */
    CANCEL,
    /**
     * An online upgrade runs a second server with the other major version beside the one that
     * serves clients. Examine that second server, and make it ready to take over.
     */
    SWITCH
  }

  /**
   * A node's answer.
   *
   * @param complete false while the node is still working; the other fields are then empty
   * @param version the major version that the node runs
   * @param obstacles what stands in the way, each with its remedy
   * @param notes what the upgrade would change or lose
   * @param pauseMs the write pause that the primary's rehearsal predicts
   * @param systemId of the new database cluster, once the node is prepared
   */
  public record Answer(
      boolean complete,
      int version,
      boolean checksums,
      List<String> obstacles,
      List<String> notes,
      Optional<Long> pauseMs,
      Optional<String> systemId) {
    /** The answer of a node that is still working. */
    public static final Answer PENDING =
        new Answer(false, 0, false, List.of(), List.of(), Optional.empty(), Optional.empty());

    /** Returns the answer of a node that could not do what was asked. */
    public static Answer refused(int version, String why) {
      return of(version, List.of(why));
    }

    /** Returns an answer that has only obstacles, if any. */
    public static Answer of(int version, List<String> obstacles) {
      return new Answer(
          true, version, false, obstacles, List.of(), Optional.empty(), Optional.empty());
    }
  }
}
