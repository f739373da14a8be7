package dev.regent.protocol.event;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.Voter;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupResult;
import dev.regent.protocol.backup.BackupSummary;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreProgress;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.RestoreTests;
import dev.regent.protocol.restore.TablespaceMap;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.text.Limit;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** One entry's event. Past tense; applied only by {@code StateChange}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonSubTypes({
  @JsonSubTypes.Type(value = LedgerEvent.Genesis.class, name = "genesis"),
  @JsonSubTypes.Type(value = LedgerEvent.LeaderElected.class, name = "leader-elected"),
  @JsonSubTypes.Type(value = LedgerEvent.BootstrapStarted.class, name = "bootstrap-started"),
  @JsonSubTypes.Type(value = LedgerEvent.PrimaryGranted.class, name = "primary-granted"),
  @JsonSubTypes.Type(value = LedgerEvent.RestartPlanned.class, name = "restart-planned"),
  @JsonSubTypes.Type(value = LedgerEvent.Promoted.class, name = "promoted"),
  @JsonSubTypes.Type(value = LedgerEvent.PrimaryRevoked.class, name = "primary-revoked"),
  @JsonSubTypes.Type(value = LedgerEvent.PrimaryFenced.class, name = "primary-fenced"),
  @JsonSubTypes.Type(value = LedgerEvent.SwitchoverStarted.class, name = "switchover-started"),
  @JsonSubTypes.Type(value = LedgerEvent.SwitchoverAborted.class, name = "switchover-aborted"),
  @JsonSubTypes.Type(value = LedgerEvent.SyncPlanned.class, name = "sync-planned"),
  @JsonSubTypes.Type(value = LedgerEvent.SyncSetChanged.class, name = "sync-set-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.VoterReplaced.class, name = "voter-replaced"),
  @JsonSubTypes.Type(value = LedgerEvent.Paused.class, name = "paused"),
  @JsonSubTypes.Type(value = LedgerEvent.ResumeRequested.class, name = "resume-requested"),
  @JsonSubTypes.Type(value = LedgerEvent.Resumed.class, name = "resumed"),
  @JsonSubTypes.Type(value = LedgerEvent.ModeOrdered.class, name = "mode-ordered"),
  @JsonSubTypes.Type(value = LedgerEvent.ModeRelaxed.class, name = "mode-relaxed"),
  @JsonSubTypes.Type(value = LedgerEvent.ProfileChanged.class, name = "profile-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.PoolerChanged.class, name = "pooler-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.WitnessWalChanged.class, name = "witness-wal-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.NotifyChanged.class, name = "notify-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.MembersRecorded.class, name = "members-recorded"),
  @JsonSubTypes.Type(value = LedgerEvent.NodeAdded.class, name = "node-added"),
  @JsonSubTypes.Type(value = LedgerEvent.VoteOrdered.class, name = "vote-ordered"),
  @JsonSubTypes.Type(value = LedgerEvent.NodeLeaving.class, name = "node-leaving"),
  @JsonSubTypes.Type(value = LedgerEvent.NodeRemoved.class, name = "node-removed"),
  @JsonSubTypes.Type(value = LedgerEvent.VoterAdded.class, name = "voter-added"),
  @JsonSubTypes.Type(value = LedgerEvent.VotersSettled.class, name = "voters-settled"),
  @JsonSubTypes.Type(value = LedgerEvent.VoterRemoved.class, name = "voter-removed"),
  @JsonSubTypes.Type(value = LedgerEvent.ClusterRecovered.class, name = "cluster-recovered"),
  @JsonSubTypes.Type(value = LedgerEvent.NodeTagged.class, name = "node-tagged"),
  @JsonSubTypes.Type(value = LedgerEvent.TaskOrdered.class, name = "task-ordered"),
  @JsonSubTypes.Type(value = LedgerEvent.TaskEnded.class, name = "task-ended"),
  @JsonSubTypes.Type(value = LedgerEvent.ParametersChanged.class, name = "parameters-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.AccessRulesChanged.class, name = "access-rules-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.CommandScheduled.class, name = "command-scheduled"),
  @JsonSubTypes.Type(value = LedgerEvent.ScheduleEnded.class, name = "schedule-ended"),
  @JsonSubTypes.Type(value = LedgerEvent.SettingsSigned.class, name = "settings-signed"),
  @JsonSubTypes.Type(value = LedgerEvent.SiteChanged.class, name = "site-changed"),
  @JsonSubTypes.Type(value = LedgerEvent.BackupsConfigured.class, name = "backups-configured"),
  @JsonSubTypes.Type(value = LedgerEvent.BackupOrdered.class, name = "backup-ordered"),
  @JsonSubTypes.Type(value = LedgerEvent.BackupEnded.class, name = "backup-ended"),
  @JsonSubTypes.Type(value = LedgerEvent.RepositoryRead.class, name = "repository-read"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreTestsScheduled.class, name = "tests-scheduled"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreTestOrdered.class, name = "test-ordered"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreTestEnded.class, name = "test-ended"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreOrdered.class, name = "restore-ordered"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreReady.class, name = "restore-ready"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreAccepted.class, name = "restore-accepted"),
  @JsonSubTypes.Type(
      value = LedgerEvent.RestoreSwitchStarted.class,
      name = "restore-switch-started"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreAbandoned.class, name = "restore-abandoned"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreFailed.class, name = "restore-failed"),
  @JsonSubTypes.Type(value = LedgerEvent.RestoreDiscarded.class, name = "restore-discarded"),
  @JsonSubTypes.Type(UpgradeEvent.class),
  @JsonSubTypes.Type(OrderEvent.class),
  @JsonSubTypes.Type(value = LedgerEvent.HookRan.class, name = "hook-ran")
})
public sealed interface LedgerEvent {
  /** The first entry: a pure function of the confirmed vector and the settings hash (L6). */
  record Genesis(FormationId formation, List<Voter> voters) implements LedgerEvent {}

  /** A candidate won its term and re-proposed the highest accepted state (L3). */
  record LeaderElected(NodeId leader) implements LedgerEvent {}

  /** Every data directory was empty: this node creates the database. */
  record BootstrapStarted(NodeId node) implements LedgerEvent {}

  /**
   * The right to become primary; its revision is the token.
   *
   * @param timeline reserved, above all reserved or reported (S5)
   * @param considered the candidates' reports by which this one was chosen (S2)
   * @param bytesPossiblyLost only in performance mode or with accepted data loss; {@link
   *     Long#MAX_VALUE} when nobody knows
   */
  record PrimaryGranted(
      Session holder,
      SystemId systemId,
      TimelineId timeline,
      GrantReason reason,
      List<Candidate> considered,
      long bytesPossiblyLost)
      implements LedgerEvent {}

  /** A restart in place under an unbroken lease, onto a new timeline (R5, S5). */
  record RestartPlanned(TimelineId timeline) implements LedgerEvent {}

  /** The grantee left recovery on the granted timeline (S4). */
  record Promoted(Token token, TimelineId timeline, Lsn endOfRecovery, SyncSet sync)
      implements LedgerEvent {}

  /** The token's right ended (V6). */
  record PrimaryRevoked(
      Token token, RevokeReason reason, Optional<NodeId> preferred, boolean acceptDataLoss)
      implements LedgerEvent {}

  /** STONITH, or a named person, confirmed that the revoked or resuming holder is off (V1, H6). */
  record PrimaryFenced(Token token, String by) implements LedgerEvent {}

  /** Authorises the stop of the primary (R3). */
  record SwitchoverStarted(NodeId target, boolean immediateOnBound, String by)
      implements LedgerEvent {}

  /**
   * The switchover is given up (R3).
   *
   * @param stillServing whether the primary declined before it began to stop. It then keeps its
   *     token, and otherwise it needs a new grant. Older releases read this from the entry's state.
   */
  record SwitchoverAborted(
      @Limit(bytes = Limit.MESSAGE_BYTES) String reason, Optional<Boolean> stillServing)
      implements LedgerEvent {
    /** An abort after which the primary needs a new grant. */
    public SwitchoverAborted(String reason) {
      this(reason, Optional.empty());
    }
  }

  /** PostgreSQL is to tighten first; the ledger follows (S1). */
  record SyncPlanned(SyncRule rule, SyncSet target) implements LedgerEvent {}

  /** The promise (S, k) changes (S1). If S has the witness, the event may name its store (N6). */
  record SyncSetChanged(SyncSet sync, SyncReason reason, Optional<StoreMark> store)
      implements LedgerEvent {
    public SyncSetChanged(SyncSet sync, SyncReason reason) {
      this(sync, reason, Optional.empty());
    }
  }

  /** A voter lost its journal and votes again with a new one (L6, L7). */
  record VoterReplaced(Voter successor) implements LedgerEvent {}

  /**
   * No automatic role change from here on (H6).
   *
   * @param running the primary over which the formation begins; empty for every later pause
   */
  record Paused(String by, Optional<Running> running) implements LedgerEvent {
    /** Of a database that Regent serves. */
    public Paused(String by) {
      this(by, Optional.empty());
    }
  }

  /** A writable PostgreSQL that was there before the formation, and is to go on. */
  record Running(NodeId node, SystemId systemId) {}

  /**
   * A grant of its own: the holder takes the lease over the PostgreSQL that runs (H6).
   *
   * @param ttl the maximum TTL from here on; only after a pause may it be another one (V3)
   */
  record ResumeRequested(Session holder, TimelineId timeline, Lsn position, Optional<Duration> ttl)
      implements LedgerEvent {}

  /** The holder has lease and armed guard (H6). */
  record Resumed(TimelineId timeline) implements LedgerEvent {}

  /** A person ordered another protection, by their name (M12). */
  record ModeOrdered(ProtectionMode mode, int confirmations, String by) implements LedgerEvent {}

  /**
   * The ordered asynchronous mode is in force (M12).
   *
   * @param reached read once the primary waited for nobody: all that was promised lies before it
   */
  record ModeRelaxed(WalPosition reached) implements LedgerEvent {}

  /** Who belongs to the database changes, or who votes; the primary stays as it is (M11). */
  sealed interface OfMembers extends LedgerEvent {}

  /** The nodes of the configuration, before they first change (M8) or at new addresses (M19). */
  record MembersRecorded(List<Member> members) implements OfMembers {}

  /** A person added a node; it has no vote yet, and nobody counts on it (M8). */
  record NodeAdded(Member member, String by) implements OfMembers {}

  /** A person gave a node a vote, or took it away; the voters follow one by one (M1). */
  record VoteOrdered(NodeId node, boolean votes, String by) implements OfMembers {}

  /** A person removes a node: from here on nobody is to count on it (M9). */
  record NodeLeaving(NodeId node, String by) implements OfMembers {}

  /** Nobody counts on the node any more (M9). */
  record NodeRemoved(NodeId node) implements OfMembers {}

  /** A node that has the whole ledger votes from here on, once it has heard of it (M1, M3). */
  record VoterAdded(Voter voter) implements OfMembers {}

  /** The newest voter votes and gives leases: the voters before it decide nothing more (M2). */
  record VotersSettled() implements OfMembers {}

  /** A node votes no more; decided by the voters with it (M1, M5). */
  record VoterRemoved(NodeId node) implements OfMembers {}

  /** An operator confirmed that all other nodes are gone. No leader proposes this event (L9). */
  record ClusterRecovered(
      FormationId formation, Voter voter, Member member, List<NodeId> gone, String by)
      implements OfMembers {}

  /** A person said what a data node may do, and who is taken first. */
  record NodeTagged(NodeId node, int priority, NodeTags tags, String by) implements OfMembers {}

  /** A person wants something done once to the PostgreSQL of these nodes. */
  record TaskOrdered(List<NodeId> nodes, NodeTask.Kind kind, Optional<NodeId> source, String by)
      implements OfMembers {}

  /** The node did what was ordered. */
  record TaskEnded(NodeId node) implements OfMembers {}

  /** PostgreSQL's settings for all data nodes change; each of them found nothing wrong (M14). */
  sealed interface OfSettings extends LedgerEvent {}

  /** A person set some of PostgreSQL's parameters, and took others back. */
  record ParametersChanged(
      SortedMap<String, String> set, @Limit(bytes = Limit.NONE) List<String> reset, String by)
      implements OfSettings {
    /** Without what may hold passwords. */
    @Override
    public String toString() {
      return "ParametersChanged[%s, reset=%s, by=%s]".formatted(set.keySet(), reset, by);
    }
  }

  /** A person wrote the access rules; without any, each node's own file counts. */
  record AccessRulesChanged(@Limit(bytes = Limit.NONE) Optional<String> rules, String by)
      implements OfSettings {
    /** Without what may hold passwords. */
    @Override
    public String toString() {
      return "AccessRulesChanged[by=%s]".formatted(by);
    }
  }

  /** Either of them, with the signed settings that replace whatever the ledger had. */
  record SettingsSigned(OfSettings change, ServerSettings after) implements OfSettings {}

  /** The commands for later change. */
  sealed interface OfSchedule extends LedgerEvent {}

  /** A person wants a command given at that time. */
  record CommandScheduled(Command command, Instant at) implements OfSchedule {
    /** As it was asked for. */
    public static CommandScheduled of(Command.Schedule order) {
      return new CommandScheduled(order.command(), order.at());
    }
  }

  /**
   * A command waits no more.
   *
   * @param given the entry that it became, if it was given
   */
  record ScheduleEnded(
      Revision operation,
      ScheduleEnd end,
      @Limit(bytes = Limit.MESSAGE_BYTES) String why,
      Optional<Revision> given)
      implements OfSchedule {}

  /** The state of the backups changes, and nothing else. */
  sealed interface OfBackups extends LedgerEvent {}

  /** An administrator set the repository and the schedule. */
  record BackupsConfigured(BackupPlan plan, String by) implements OfBackups {}

  /** An operator or the schedule ordered a backup. */
  record BackupOrdered(BackupType type, String by) implements OfBackups {}

  /** The ordered backup succeeded or failed. */
  record BackupEnded(BackupResult result) implements OfBackups {}

  /** The primary found that the repository's backups or gaps have changed. */
  record RepositoryRead(BackupSummary summary, String by) implements OfBackups {}

  /** The state of the restore tests changes. */
  sealed interface OfRestoreTests extends OfBackups {}

  /** An administrator set the time between restore tests; zero turns the schedule off. */
  record RestoreTestsScheduled(Duration every, String by) implements OfRestoreTests {}

  /** An operator or the schedule ordered a restore test, which this standby is to run. */
  record RestoreTestOrdered(NodeId node, String by) implements OfRestoreTests {}

  /** The ordered restore test passed or failed. */
  record RestoreTestEnded(RestoreTests.Result result) implements OfRestoreTests {}

  /** A restore moves on (B1 to B5). */
  sealed interface OfRestore extends LedgerEvent {}

  /** An administrator ordered a copy beside this node's data directory, or moved its target. */
  record RestoreOrdered(
      NodeId node,
      RestoreTarget target,
      TimelineId timeline,
      String by,
      Optional<TablespaceMap> tablespaces)
      implements OfRestore {}

  /** The copy has paused at its target and can be inspected. */
  record RestoreReady(RestoreProgress.Paused paused) implements OfRestore {}

  /** A named administrator accepted the loss of all later writes; reserves a timeline (B2). */
  record RestoreAccepted(RestorePoint point, TimelineId timeline, String by) implements OfRestore {}

  /** Revokes the primary, and makes the copy the only candidate (B3). */
  record RestoreSwitchStarted(RestoreProgress.Prepared prepared) implements OfRestore {}

  /** The copy will not be promoted, and the old history's nodes are candidates again (B4). */
  record RestoreAbandoned(@Limit(bytes = Limit.MESSAGE_BYTES) String why) implements OfRestore {}

  /** The restore has ended, and every node has its own data directory. */
  record RestoreFailed(@Limit(bytes = Limit.MESSAGE_BYTES) String why) implements OfRestore {}

  /** An administrator ended the restore. */
  record RestoreDiscarded(String by) implements OfRestore {}

  /** An upgrade of PostgreSQL moves on. The events have a file of their own. */
  sealed interface OfUpgrade extends LedgerEvent permits UpgradeEvent {}

  /** A signed order is stored. The events have a file of their own. */
  sealed interface OfOrders extends LedgerEvent permits OrderEvent {}

  /** A program of the operator's ended; for people, decides nothing. */
  record HookRan(HookResult result) implements LedgerEvent {}

  /**
   * Another site is active, or has another primary; a site that is not active has no token (X1).
   */
  record SiteChanged(
      SiteState site, Optional<SystemId> systemId, @Limit(bytes = Limit.MESSAGE_BYTES) String why)
      implements LedgerEvent {}

  /** What a candidate reported when a grant was decided. */
  record Candidate(NodeId node, WalPosition position, boolean eligible) {}

  /** An operator set the profile, whose lease lasts {@code ttl} (V8). */
  record ProfileChanged(ProfileName profile, Duration ttl, String by) implements LedgerEvent {}

  /** An operator enabled the managed pooler, or disabled it if there is no plan. */
  record PoolerChanged(Optional<PoolerPlan> plan, String by) implements LedgerEvent {}

  /** An operator told a witness to keep WAL, or to stop if there is no plan. */
  record WitnessWalChanged(Optional<WitnessPlan> plan, String by) implements LedgerEvent {}

  /** The webhooks have changed, or messages were delivered to them. */
  record NotifyChanged(Notifications.Change change, String by) implements LedgerEvent {}
}
