package dev.regent.controller.http.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.regent.controller.http.backup.BackupsView;
import dev.regent.controller.http.health.AlertView;
import dev.regent.controller.http.health.HealthView;
import dev.regent.controller.http.health.WitnessWalView;
import java.util.List;
import java.util.Optional;

/**
 * The body of {@code GET /api/v1/databases/NAME}. Documented in docs/http-api.md: a field keeps its
 * name and meaning, new ones may be added.
 *
 * <p>Positions are PostgreSQL's text form, durations milliseconds; what is not known is null.
 *
 * @param answeredBy the node whose replica this is
 * @param revision the newest entry that this replica accepted, {@code term.index}
 * @param timeline of the last promotion
 * @param mayLackWrites standbys that a failover promotes only if somebody accepts the loss
 * @param upstream the other site's primary, while this site follows it
 * @param backups null until backups are set up
 * @param pooler null unless the managed pooler is enabled
 */
public record StatusView(
    String name,
    String answeredBy,
    boolean quorum,
    String quorumReason,
    Optional<String> leader,
    long term,
    String revision,
    Optional<String> formation,
    Optional<String> systemId,
    String mode,
    String phase,
    String phaseText,
    boolean paused,
    Optional<String> primary,
    Optional<String> target,
    Optional<String> token,
    Optional<String> revokeReason,
    @JsonUnwrapped Waiting waiting,
    Optional<Integer> timeline,
    Optional<String> vip,
    boolean redundant,
    List<String> notRedundantBecause,
    SyncView sync,
    List<NodeView> nodes,
    List<VoterView> voters,
    List<String> problems,
    List<String> mayLackWrites,
    @JsonUnwrapped Readers readers,
    List<ScheduledView> scheduled,
    Optional<String> upstream,
    Optional<BackupsView> backups,
    @JsonUnwrapped Daemons daemons,
    LeaseView lease,
    @JsonUnwrapped RestoreView.Fields restores,
    Optional<PoolerView> pooler,
    @JsonUnwrapped Work work,
    @JsonUnwrapped Monitoring monitoring) {

  /**
   * What Akka Cluster reports about the daemons.
   *
   * @param plannedChangesWaitFor why switchovers, restarts and voter changes are delayed (R8)
   */
  public record Daemons(List<MemberView> membership, List<String> plannedChangesWaitFor) {}

  /** What notifications and monitoring systems read. */
  public record Monitoring(
      List<HealthView> health,
      List<AlertView> alerts,
      List<WebhookView> webhooks,
      Optional<WitnessWalView> witnessWal) {}

  /** A webhook without its address. */
  public record WebhookView(String name, String format) {}

  /**
   * What is under way.
   *
   * @param upgrade null until an upgrade of PostgreSQL is started
   */
  public record Work(Optional<UpgradeView> upgrade, List<ActivityView> activities) {}

  /**
   * A voter's daemon as a member of Akka Cluster, as the answering node sees it.
   *
   * @param state up, unreachable, downed or absent
   * @param downings how often it has been downed since the answering node started
   */
  public record MemberView(String node, String state, int downings, Optional<Long> downedAgoMs) {}

  /** What the coordinator waits for, as a code and as a sentence; null on other nodes. */
  public record Waiting(Optional<String> waitingFor, Optional<String> waitingForText) {}

  /** The address for readers, and the node that is to have it. */
  public record Readers(Optional<String> readersVip, Optional<String> readersAt) {}

  /** A command that waits for its time; {@code node} is whom it names. */
  public record ScheduledView(
      String operation, String at, String command, Optional<String> node, String by) {}

  /**
   * S, k and the rule that PostgreSQL runs (S1).
   *
   * @param wantedConfirmations k of the settings, or as ordered since
   * @param planned the tightening under way
   * @param orderedMode the mode that was ordered, until it is in force
   */
  public record SyncView(
      List<String> members,
      int confirmations,
      int wantedConfirmations,
      String rule,
      Optional<PlannedSync> planned,
      Optional<String> orderedMode) {}

  /** A tightening under way: the promise it leads to. */
  public record PlannedSync(List<String> members, int confirmations) {}

  /**
   * A node and its last report. The fields after {@code reportFresh} are what it said then.
   *
   * @param role primary, standby or witness, by the ledger
   * @param reportFresh younger than the suspect time
   * @param postgres absent, stopped, dying, starting, standby, primary, unresponsive or unknown
   * @param lagBytes what it has not received; {@code replayLagBytes}: not replayed
   * @param backlogBytes what it has received and not replayed
   * @param backlogMs how long it takes to replay that, at the pace seen; null when it has none
   * @param priority who is taken first of those that are equally far; null for a witness
   * @param tags what a person said of it: never-primary, never-synchronous, no-readers,
   *     maintenance, follows NODE, delay TIME
   * @param follows the standby that it is to stream from; null for the primary
   * @param delayMs how late it is to apply WAL; null for at once
   * @param task restart, copy or reload, until its agent has done it
   */
  public record NodeView(
      String node,
      String role,
      Optional<String> endpoint,
      boolean syncMember,
      Optional<Long> reportAgeMs,
      boolean reportFresh,
      String postgres,
      boolean writable,
      boolean open,
      Optional<Integer> timeline,
      Optional<String> flushed,
      Optional<String> replayed,
      Optional<Long> lagBytes,
      Optional<Long> replayLagBytes,
      Optional<Long> backlogBytes,
      Optional<Long> backlogMs,
      boolean streaming,
      Optional<String> streamsFrom,
      boolean consistent,
      boolean directoryIntact,
      boolean agentPaused,
      Optional<String> session,
      Optional<String> obeyedRevision,
      Optional<String> leaseToken,
      Optional<String> deadToken,
      Optional<ProblemView> problem,
      List<WarningView> warnings,
      Optional<Integer> priority,
      List<String> tags,
      Optional<String> follows,
      Optional<Long> delayMs,
      Optional<String> task,
      Optional<CopyView> copy) {}

  /** A copy of the database that is being made on a node; the total is an estimate. */
  public record CopyView(long doneBytes, long totalBytes, int percent, Optional<Long> leftMs) {}

  /** What keeps an agent from doing its instruction. */
  public record ProblemView(String revision, String code, String message, boolean retry) {}

  /** What a person should mend on a node though nothing failed yet. */
  public record WarningView(String code, String message) {}

  /**
   * A voter as this node knows it. A leader knows all; others know themselves and the leader.
   *
   * @param contactAgeMs since the last sign of life that counts for leadership
   * @param acceptedRevision the newest entry that it is known to have accepted
   */
  public record VoterView(
      String node,
      boolean witness,
      boolean leader,
      Optional<Long> contactAgeMs,
      Optional<String> acceptedRevision,
      Optional<SlotView> slot) {}

  /**
   * A voter's lease slot by its own clock, as of {@code ageMs} ago.
   *
   * @param remainingMs until it runs out; 0 when free
   * @param silentMs since the last renewal of the watched token
   * @param opinion whether the voter may say that the primary is silent (V3)
   */
  public record SlotView(
      Optional<String> token,
      boolean free,
      long remainingMs,
      Optional<String> watchedToken,
      long silentMs,
      boolean opinion,
      long ageMs) {}
}
