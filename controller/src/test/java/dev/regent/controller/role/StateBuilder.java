package dev.regent.controller.role;

import dev.regent.protocol.FormationId;
import dev.regent.protocol.Member;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.order.SignedOrder;
import dev.regent.protocol.restore.Restores;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.ModeOrder;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.state.SyncPlan;
import dev.regent.protocol.state.VoterSet;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.witness.WitnessWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Builds a state that differs from another one in a few components. */
public final class StateBuilder {
  private final DatabaseState base;
  private VoterSet voters;
  private ProtectionMode mode;
  private Optional<SystemId> systemId;
  private Phase phase;
  private SyncSet sync;
  private Optional<SyncPlan> plan;
  private Optional<Promotion> lastPromoted;
  private TimelineId highestTimeline;
  private Optional<Duration> ttl;
  private Optional<ModeOrder> order;
  private Optional<List<Member>> members;
  private Optional<SiteState> site;
  private Optional<Restores> restores;
  private Optional<Upgrade> upgrade;
  private Optional<Notifications> notifications;
  private Optional<WitnessWal> witnessWal;
  private Optional<List<SignedOrder.Stored>> signatures;

  private StateBuilder(DatabaseState base) {
    this.base = base;
    voters = base.voters();
    mode = base.mode();
    systemId = base.systemId();
    phase = base.phase();
    sync = base.sync();
    plan = base.plan();
    lastPromoted = base.lastPromoted();
    highestTimeline = base.highestTimeline();
    ttl = base.ttl();
    order = base.order();
    members = base.members();
    site = base.site();
    restores = base.restores();
    upgrade = base.upgrade();
    notifications = base.notifications();
    witnessWal = base.witnessWal();
    signatures = base.signatures();
  }

  /** Begins with a new formation, whose maximum TTL is not recorded. */
  public static StateBuilder formed(FormationId formation, VoterSet voters, ProtectionMode mode) {
    return from(DatabaseState.initial(formation, voters, mode, Duration.ZERO))
        .ttl(Optional.empty());
  }

  public static StateBuilder from(DatabaseState base) {
    return new StateBuilder(base);
  }

  public StateBuilder voters(VoterSet next) {
    voters = next;
    return this;
  }

  public StateBuilder mode(ProtectionMode next) {
    mode = next;
    return this;
  }

  public StateBuilder systemId(Optional<SystemId> next) {
    systemId = next;
    return this;
  }

  public StateBuilder phase(Phase next) {
    phase = next;
    return this;
  }

  public StateBuilder sync(SyncSet next) {
    sync = next;
    return this;
  }

  public StateBuilder plan(Optional<SyncPlan> next) {
    plan = next;
    return this;
  }

  public StateBuilder lastPromoted(Optional<Promotion> next) {
    lastPromoted = next;
    return this;
  }

  public StateBuilder highestTimeline(TimelineId next) {
    highestTimeline = next;
    return this;
  }

  public StateBuilder ttl(Optional<Duration> next) {
    ttl = next;
    return this;
  }

  public StateBuilder order(Optional<ModeOrder> next) {
    order = next;
    return this;
  }

  public StateBuilder members(Optional<List<Member>> next) {
    members = next;
    return this;
  }

  public StateBuilder site(Optional<SiteState> next) {
    site = next;
    return this;
  }

  public StateBuilder restores(Optional<Restores> next) {
    restores = next;
    return this;
  }

  public StateBuilder upgrade(Optional<Upgrade> next) {
    upgrade = next;
    return this;
  }

  public StateBuilder notifications(Optional<Notifications> next) {
    notifications = next;
    return this;
  }

  public StateBuilder witnessWal(Optional<WitnessWal> next) {
    witnessWal = next;
    return this;
  }

  public StateBuilder signatures(Optional<List<SignedOrder.Stored>> next) {
    signatures = next;
    return this;
  }

  public DatabaseState build() {
    return new DatabaseState(
        base.formation(),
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
        base.serverSettings(),
        base.schedule(),
        site,
        base.backups(),
        base.profile(),
        restores,
        base.pooler(),
        upgrade,
        notifications,
        witnessWal,
        signatures);
  }
}
