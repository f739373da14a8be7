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
  Optional<SystemId> systemId;
  Phase phase;
  SyncSet sync;
  Optional<SyncPlan> plan;
  Optional<Promotion> lastPromoted;
  TimelineId highestTimeline;
  Optional<Duration> ttl;
  Optional<ModeOrder> order;
  Optional<List<Member>> members;
  Optional<ServerSettings> serverSettings;
  Optional<List<Scheduled>> schedule;
  Optional<SiteState> site;
  Optional<ProfileOrder> profile;
  Optional<Backups> backups;
  Optional<Restores> restores;
  Optional<PoolerPlan> pooler;
  Optional<Upgrade> upgrade;
  Optional<Notifications> notifications;
  Optional<WitnessWal> witnessWal;
  Optional<List<SignedOrder.Stored>> signatures;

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
