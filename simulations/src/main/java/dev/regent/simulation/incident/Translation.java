package dev.regent.simulation.incident;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.simulation.incident.Recorded.Moment;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Derives simulator steps that would cause each transition, that is, each ledger event in the
 * history of a real cluster. A history records what a majority decided and why, but not what
 * failed. Of the faults that look the same to the voters, the simplest is chosen, such as a power
 * failure for a silent primary.
 */
final class Translation {
  private static final Duration AT_ONCE = Duration.ofMillis(50);
  private static final Duration BOOT = Duration.ofMillis(200);
  private static final Duration BRIEF = Duration.ofSeconds(1);
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Duration LATER = Duration.ofMinutes(2);
  private static final Duration NEWS = Duration.ofMillis(250);
  private static final Duration REJOINING = Duration.ofMillis(2_500);
  private static final Duration LOOKING = Duration.ofMillis(1_500);

  private final IncidentCluster cluster;
  private final Profile profile;
  private final List<Moment> moments;
  private final List<Cause> causes = new ArrayList<>();

  /** The nodes that an earlier step powered off, and the earliest time at which each may return. */
  private final SortedMap<String, Duration> away = new TreeMap<>();

  /** The nodes whose journal an earlier step deleted, and that have yet to rejoin as voters. */
  private final SortedSet<String> replacing = new TreeSet<>();

  private final SortedMap<String, Duration> returned = new TreeMap<>();

  private final SortedSet<String> members = new TreeSet<>();
  private String primary;
  private String leader;

  private Translation(IncidentCluster cluster, Recorded recorded) {
    this.cluster = cluster;
    this.profile = cluster.settings().profile();
    this.moments = recorded.moments();
    this.primary = recorded.primary();
    this.leader = cluster.order().getFirst();
    cluster.settings().dataNodes().forEach(node -> members.add(node.name()));
    members.remove(primary);
  }

  /** Returns one cause for each recorded transition, in order. */
  static List<Cause> of(IncidentCluster cluster, Recorded recorded) {
    Translation translation = new Translation(cluster, recorded);
    for (int i = 0; i < recorded.moments().size(); i++) {
      translation.read(i);
    }
    return List.copyOf(translation.causes);
  }

  private void read(int index) {
    Moment moment = moments.get(index);
    Transition it = moment.transition();
    List<Step> back = returns(moment, it);
    translate(index, moment, it);
    if (!back.isEmpty()) {
      Cause cause = causes.removeLast();
      causes.add(new Cause(moment, concat(back, cause.steps()), cause.remark()));
    }
  }

  private static List<Step> concat(List<Step> some, List<Step> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  /** Returns steps that power on the absent nodes that take part in this transition. */
  private List<Step> returns(Moment moment, Transition it) {
    List<String> alive =
        switch (it.what()) {
          case PRIMARY_GRANTED, SWITCHOVER_STARTED, LEADER_ELECTED -> it.node().stream().toList();
          case PROMOTED, RESUMED, RESUME_REQUESTED -> it.node().stream().toList();
          case SYNC_SET_CHANGED ->
              it.isReason("joined")
                  ? new TransitionWords(it).members().orElse(List.of())
                  : List.of();
          case VOTER_REPLACED -> it.node().stream().toList();
          case GENESIS, BOOTSTRAP_STARTED, PRIMARY_REVOKED, PRIMARY_FENCED -> List.of();
          case RESTART_PLANNED, SWITCHOVER_ABORTED, SYNC_PLANNED, PAUSED -> List.of();
          case MODE_ORDERED, MODE_RELAXED, PROFILE_CHANGED, POOLER_CHANGED, WITNESS_WAL_CHANGED ->
              List.of();
          case MEMBERS_RECORDED, NODE_ADDED, VOTE_ORDERED, NODE_LEAVING, NODE_REMOVED -> List.of();
          case VOTER_ADDED, VOTERS_SETTLED, VOTER_REMOVED, NODE_TAGGED -> List.of();
          case ZONE_CHANGED, NODES_DRAINED, NODES_UNDRAINED -> List.of();
          case TASK_ORDERED, TASK_ENDED, PARAMETERS_CHANGED, ACCESS_RULES_CHANGED -> List.of();
          case COMMAND_SCHEDULED, SITE_CHANGED, SCHEDULE_ENDED, HOOK_RAN -> List.of();
          case WEBHOOK_ADDED,
              WEBHOOK_REMOVED,
              NOTIFICATIONS_RECORDED,
              PROTECTIVE_ACTION,
              ACCESS_CHANGED ->
              List.of();
        };
    return alive.stream()
        .filter(node -> away.containsKey(node))
        .map(node -> back(moment, node))
        .toList();
  }

  private Step back(Moment moment, String node) {
    Duration earliest = Objects.requireNonNull(away.remove(node));
    Duration wanted = moment.at().minus(REJOINING);
    return new Step(
        wanted.compareTo(earliest) < 0 ? earliest : wanted, StepVerb.POWER_ON, List.of(node));
  }

  private Step takeAway(int index, Duration before, String node) {
    Moment moment = moments.get(index);
    away.put(node, moment.at().plus(AT_ONCE));
    return step(moment, before, loss(index, node, StepVerb.POWER_OFF), node);
  }

  /**
   * Returns the step that makes a node fail. If the history soon replaces the node as a voter, the
   * node loses its power and its journal. In any other case the step is {@code otherwise}.
   */
  private StepVerb loss(int index, String node, StepVerb otherwise) {
    boolean isReplaced =
        soon(index, LATER)
            .anyMatch(it -> it.what() == TransitionKind.VOTER_REPLACED && it.who().equals(node));
    if (isReplaced) {
      replacing.add(node);
    }
    return isReplaced ? StepVerb.LOSE_JOURNAL : otherwise;
  }

  /** Returns the transition at {@code index} and those that follow it within the given time. */
  private Stream<Transition> soon(int index, Duration within) {
    Duration until = moments.get(index).at().plus(within);
    return moments.subList(index, moments.size()).stream()
        .takeWhile(later -> later.at().compareTo(until) < 0)
        .map(Moment::transition);
  }

  private void translate(int index, Moment moment, Transition it) {
    switch (it.what()) {
      case GENESIS, BOOTSTRAP_STARTED ->
          remark(moment, "the replay begins with an existing database cluster");
      case LEADER_ELECTED -> elected(index);
      case PRIMARY_GRANTED -> granted(moment);
      case PROMOTED, RESUMED -> serves(moment);
      case PRIMARY_REVOKED -> revoked(index);
      case PRIMARY_FENCED ->
          remark(moment, "an operator's confirmation has no step; the replay waits for the lease");
      case RESTART_PLANNED ->
          cause(moment, step(moment, AT_ONCE, StepVerb.KILL_POSTMASTER, primary));
      case SWITCHOVER_STARTED -> switchover(moment);
      case SWITCHOVER_ABORTED ->
          remark(moment, "the obstacle is not recorded; add it to the scenario");
      case SYNC_PLANNED, MODE_RELAXED -> follows(moment);
      case MODE_ORDERED -> modeOrdered(moment, it);
      case PROFILE_CHANGED ->
          remark(moment, "the replay's cluster has the profile that it ended with");
      case WITNESS_WAL_CHANGED -> remark(moment, "not replayed; the replay's witness keeps no WAL");
      case SYNC_SET_CHANGED -> members(index);
      case MEMBERS_RECORDED, NODE_ADDED, VOTE_ORDERED, NODE_LEAVING, NODE_REMOVED ->
          remark(moment, "the replay's cluster has the members that it ended with");
      case VOTER_ADDED, VOTERS_SETTLED, VOTER_REMOVED ->
          remark(moment, "the replay's cluster has the voters that it ended with");
      case NODE_TAGGED, TASK_ORDERED, TASK_ENDED, PARAMETERS_CHANGED, ACCESS_RULES_CHANGED ->
          remark(moment, "not replayed, because it concerns only PostgreSQL on single nodes");
      case COMMAND_SCHEDULED, SITE_CHANGED, SCHEDULE_ENDED, HOOK_RAN, POOLER_CHANGED ->
          remark(moment, "not replayed");
      case WEBHOOK_ADDED, WEBHOOK_REMOVED, NOTIFICATIONS_RECORDED -> remark(moment, "not replayed");
      case PROTECTIVE_ACTION, ACCESS_CHANGED -> remark(moment, "not replayed");
      case ZONE_CHANGED, NODES_DRAINED, NODES_UNDRAINED ->
          remark(moment, "not replayed; the replay's cluster has no zones and no drained nodes");
      case VOTER_REPLACED -> replaced(moment);
      case PAUSED -> cause(moment, step(moment, Duration.ZERO, StepVerb.PAUSE));
      case RESUME_REQUESTED -> cause(moment, step(moment, Duration.ZERO, StepVerb.RESUME));
    }
  }

  private void modeOrdered(Moment moment, Transition order) {
    new TransitionWords(order)
        .orderedMode()
        .ifPresentOrElse(
            mode -> cause(moment, step(moment, Duration.ZERO, StepVerb.SET_MODE, mode)),
            () -> remark(moment, "which mode was ordered is not recorded"));
  }

  /**
   * Translates an election. No fault is needed if an earlier step powered the old leader off, or if
   * the new leader is the preferred one, to which leadership returns by itself. Nor is one needed
   * if the primary is soon revoked as silent, because a leader that loses contact with the primary
   * hands its leadership over (R7). For any other change of leader, the old one is made to fail.
   */
  private void elected(int index) {
    Moment moment = moments.get(index);
    String before = leader;
    leader = moment.transition().who();
    boolean handsBack = leader.equals(cluster.order().getFirst());
    boolean isKnown = away.containsKey(before) || isSilenceNear(index) || handsBack;
    if (leader.equals(before)) {
      remark(moment, "the same node leads again; what interrupted it is not recorded");
    } else if (isKnown) {
      follows(moment);
    } else {
      Duration silence = profile.election().electionTimeout().plus(NEWS);
      StepVerb loss = loss(index, before, StepVerb.KILL_DAEMON);
      StepVerb back = loss == StepVerb.KILL_DAEMON ? StepVerb.START_DAEMON : StepVerb.POWER_ON;
      cause(
          moment, step(moment, silence, loss, before), step(moment, BRIEF.negated(), back, before));
    }
  }

  private boolean isSilenceNear(int index) {
    return soon(index, profile.lease().suspectTime()).anyMatch(it -> it.isReason("silent"));
  }

  private void granted(Moment moment) {
    if (moment.transition().isReason("data-loss-accepted")) {
      remark(moment, "an operator's acceptance of loss has no step; the replay waits instead");
    } else {
      follows(moment);
    }
  }

  private void serves(Moment moment) {
    primary = moment.transition().node().orElse(primary);
    new TransitionWords(moment.transition()).members().ifPresent(this::setMembers);
    follows(moment);
  }

  private void setMembers(List<String> now) {
    members.clear();
    members.addAll(now);
  }

  private void revoked(int index) {
    Moment moment = moments.get(index);
    String node = moment.transition().node().orElse(primary);
    String name = moment.transition().reason().orElseThrow();
    switch (RevokeReason.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'))) {
      case SILENT -> cause(moment, takeAway(index, silence(), node));
      case POSTGRES_DOWN -> cause(moment, step(moment, AT_ONCE, StepVerb.KILL_POSTMASTER, node));
      case POSTGRES_UNRESPONSIVE ->
          cause(moment, step(moment, LOOKING, StepVerb.HANG_POSTGRES, node));
      case POSTGRES_STALLED -> cause(moment, step(moment, LOOKING, StepVerb.STALL_DATA, node));
      case SESSION_ENDED ->
          cause(
              moment,
              step(moment, BRIEF.plus(BOOT), StepVerb.POWER_OFF, node),
              step(moment, BRIEF, StepVerb.POWER_ON, node));
      case LEASE_LOST ->
          cause(
              moment,
              step(moment, profile.lease().guardAfter(), StepVerb.FREEZE_DAEMON, node),
              step(moment, BOOT, StepVerb.WAKE_DAEMON, node));
      case OPERATOR -> operator(moment);
      case PROMOTION_FAILED ->
          remark(moment, "why the promotion failed is not recorded; add it to the scenario");
      case UPGRADE -> remark(moment, "PostgreSQL was upgraded here; the replay leaves it out");
      case RESTORE -> remark(moment, "a restore was accepted here; the replay leaves it out");
      case SWITCHOVER, SWITCHOVER_ABORTED -> follows(moment);
    }
  }

  /**
   * Returns the time from a failure until it is detected. The voters count from the last renewal,
   * which is assumed to precede the failure by a quarter of the renewal interval.
   */
  private Duration silence() {
    return profile.lease().suspectTime().minus(profile.lease().renewInterval().dividedBy(4));
  }

  private void operator(Moment moment) {
    TransitionWords words = new TransitionWords(moment.transition());
    String remark = words.mayLose() ? "the acceptance of loss has no step and is left out" : "";
    Step step =
        words
            .preferred()
            .map(target -> step(moment, Duration.ZERO, StepVerb.FAILOVER_TO, target))
            .orElseGet(() -> step(moment, Duration.ZERO, StepVerb.ASK_FAILOVER, leader));
    causes.add(new Cause(moment, List.of(step), remark));
  }

  private void switchover(Moment moment) {
    String target = moment.transition().who();
    Step step =
        new TransitionWords(moment.transition()).isImmediate()
            ? step(moment, Duration.ZERO, StepVerb.ASK_SWITCHOVER_TO_AT_ONCE, leader, target)
            : step(moment, Duration.ZERO, StepVerb.SWITCHOVER_TO, target);
    cause(moment, step);
  }

  private void members(int index) {
    Moment moment = moments.get(index);
    List<String> now =
        new TransitionWords(moment.transition()).members().orElse(List.copyOf(members));
    List<String> lost = members.stream().filter(node -> !now.contains(node)).toList();
    List<Step> steps = new ArrayList<>();
    if (moment.transition().isReason("standby-lost")) {
      lost.stream()
          .filter(node -> !away.containsKey(node) && !hasJustReturned(node, moment))
          .forEach(node -> steps.add(loses(index, node)));
    }
    setMembers(now);
    causes.add(new Cause(moment, steps, ""));
  }

  /**
   * Returns whether the node was replaced as a voter a moment ago. A failed machine is only noticed
   * after the suspect time, so its standby may be recorded as lost after the machine has already
   * returned. That record needs no second fault.
   */
  private boolean hasJustReturned(String node, Moment moment) {
    Duration missed = profile.lease().suspectTime().plus(BRIEF);
    return Optional.ofNullable(returned.get(node))
        .filter(at -> moment.at().minus(at).compareTo(missed) < 0)
        .isPresent();
  }

  /**
   * Chooses the fault that explains a lost standby. If the standby soon rejoins, its server is
   * assumed to have crashed, which its agent reports at once. Otherwise its machine is assumed to
   * have failed.
   */
  private Step loses(int index, String node) {
    boolean isSoonBack = soon(index, SOON).anyMatch(it -> joins(it, node));
    boolean isReplaced = loss(index, node, StepVerb.POWER_OFF) == StepVerb.LOSE_JOURNAL;
    return isSoonBack && !isReplaced
        ? step(moments.get(index), NEWS, StepVerb.KILL_POSTMASTER, node)
        : takeAway(index, profile.lease().suspectTime().plus(NEWS), node);
  }

  private static boolean joins(Transition transition, String node) {
    return transition.isReason("joined")
        && new TransitionWords(transition).members().filter(all -> all.contains(node)).isPresent();
  }

  private void replaced(Moment moment) {
    String node = moment.transition().who();
    returned.put(node, moment.at());
    if (replacing.remove(node)) {
      follows(moment);
      return;
    }
    Duration before = profile.lease().ttl().plus(BRIEF);
    cause(
        moment,
        step(moment, before.plus(BOOT), StepVerb.LOSE_JOURNAL, node),
        step(moment, before, StepVerb.POWER_ON, node));
  }

  private static Step step(Moment moment, Duration before, StepVerb verb, String... places) {
    Duration at = moment.at().minus(before);
    return new Step(at.isNegative() ? Duration.ZERO : at, verb, List.of(places));
  }

  private void cause(Moment moment, Step... steps) {
    causes.add(new Cause(moment, List.of(steps), ""));
  }

  private void follows(Moment moment) {
    causes.add(new Cause(moment, List.of(), ""));
  }

  private void remark(Moment moment, String remark) {
    causes.add(new Cause(moment, List.of(), remark));
  }
}
