package dev.regent.protocol.state;

import dev.regent.protocol.FormationId;
import dev.regent.protocol.Member;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.order.SignedOrder;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.restore.Restores;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.witness.WitnessWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A mutable copy from which the next {@link DatabaseState} is built. */
final class StateDraft {
  FormationId formation;
  VoterSet voters;
  ProtectionMode mode;
  Optional<SystemId> systemId = Optional.empty();
  Phase phase = new Phase.Vacant();
  SyncSet sync = SyncSet.ALONE;
  Optional<SyncPlan> plan = Optional.empty();
  Optional<Promotion> lastPromoted = Optional.empty();
  TimelineId highestTimeline = TimelineId.NONE;
  Optional<Duration> ttl = Optional.empty();
  Optional<ModeOrder> order = Optional.empty();
  Optional<List<Member>> members = Optional.empty();
  Optional<ServerSettings> serverSettings = Optional.empty();
  Optional<List<Scheduled>> schedule = Optional.empty();
  Optional<SiteState> site = Optional.empty();
  Optional<ProfileOrder> profile = Optional.empty();
  Optional<Backups> backups = Optional.empty();
  Optional<Restores> restores = Optional.empty();
  Optional<PoolerPlan> pooler = Optional.empty();
  Optional<Upgrade> upgrade = Optional.empty();
  Optional<Notifications> notifications = Optional.empty();
  Optional<WitnessWal> witnessWal = Optional.empty();
  Optional<List<SignedOrder.Stored>> signatures = Optional.empty();

  /** Begins the state of a new formation. */
  StateDraft(FormationId formation, VoterSet voters, ProtectionMode mode) {
    this.formation = formation;
    this.voters = voters;
    this.mode = mode;
  }

  StateDraft(DatabaseState state) {
    formation = state.formation();
    voters = state.voters();
    mode = state.mode();
    systemId = state.systemId();
    phase = state.phase();
    sync = state.sync();
    plan = state.plan();
    lastPromoted = state.lastPromoted();
    highestTimeline = state.highestTimeline();
    ttl = state.ttl();
    order = state.order();
    members = state.members();
    serverSettings = state.serverSettings();
    schedule = state.schedule();
    site = state.site();
    profile = state.profile();
    backups = state.backups();
    restores = state.restores();
    pooler = state.pooler();
    upgrade = state.upgrade();
    notifications = state.notifications();
    witnessWal = state.witnessWal();
    signatures = state.signatures();
  }

  DatabaseState state() {
    return new DatabaseState(
        formation,
        voters,
        mode,
        systemId,
        phase,
        sync,
        plan,
        lastPromoted,
        highestTimeline,
        ttl,
        order,
        members,
        serverSettings,
        schedule,
        site,
        backups,
        profile,
        restores,
        pooler,
        upgrade,
        notifications,
        witnessWal,
        signatures);
  }
}
