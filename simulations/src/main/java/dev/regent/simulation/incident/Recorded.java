package dev.regent.simulation.incident;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of a real cluster's history that the simulator replays. A history is a list of ledger
 * events, called transitions. A replay begins with a stable cluster, which has a working primary,
 * so the transitions before the real cluster was first stable are omitted.
 *
 * @param formed the omitted transitions
 * @param primary the primary when the cluster was first stable
 * @param moments the replayed transitions, with their times in the replay
 * @param shortened the number of idle periods that were shortened
 */
record Recorded(List<Transition> formed, String primary, List<Moment> moments, int shortened) {
  /**
   * The longest idle period in a replay. Longer ones are shortened to this, because they would
   * reveal nothing new.
   */
  static final Duration MOST_QUIET = Duration.ofMinutes(2);

  private static final Duration FORMING = Duration.ofSeconds(30);

  Recorded {
    formed = List.copyOf(formed);
    moments = List.copyOf(moments);
  }

  /** A recorded transition, at its time in the replay. */
  record Moment(Duration at, Transition transition) {}

  /**
   * Selects the part of a history that can be replayed.
   *
   * @param lead the time of the first transition in the replay. It must leave enough time before it
   *     to inject the fault that causes that transition.
   */
  static Recorded of(Dump dump, Duration lead, IncidentCluster cluster) {
    List<Transition> all = dump.transitions();
    int from = rest(all, cluster.order().getFirst());
    List<Transition> formed = all.subList(0, from);
    List<Transition> rest = all.subList(from, all.size());
    String primary = holder(formed, rest).orElse(cluster.first());
    List<Moment> moments = new ArrayList<>();
    Duration at = lead;
    int shortened = 0;
    for (int i = 0; i < rest.size(); i++) {
      Duration quiet = i == 0 ? Duration.ZERO : quiet(rest.get(i - 1), rest.get(i));
      shortened += quiet.compareTo(MOST_QUIET) > 0 ? 1 : 0;
      at = at.plus(quiet.compareTo(MOST_QUIET) > 0 ? MOST_QUIET : quiet);
      moments.add(new Moment(at, rest.get(i)));
    }
    return new Recorded(formed, primary, moments, shortened);
  }

  /**
   * Returns the time between two transitions, or zero if it is negative. That can happen because
   * the clocks of successive leaders may differ.
   */
  private static Duration quiet(Transition before, Transition after) {
    Duration between = Duration.between(before.at(), after.at());
    return between.isNegative() ? Duration.ZERO : between;
  }

  /** Returns the index of the first transition after the cluster was stable. */
  private static int rest(List<Transition> all, String leader) {
    if (beginsAtRest(all.getFirst())) {
      return 0;
    }
    int at = 0;
    while (at < all.size() && !all.get(at).phase().equals("primary")) {
      at++;
    }
    boolean isFounded =
        all.subList(0, at).stream().anyMatch(it -> it.what() == TransitionKind.GENESIS);
    int rest = Math.min(at + 1, all.size());
    while (isFounded && rest < all.size() && isForming(all.get(rest - 1), all.get(rest), leader)) {
      rest++;
    }
    return rest;
  }

  /**
   * Returns whether the cluster can be assumed to have been stable before this transition. This
   * matters for an export that lacks the oldest entries, and so begins with an arbitrary one.
   */
  private static boolean beginsAtRest(Transition first) {
    return switch (first.what()) {
      case PRIMARY_REVOKED, SWITCHOVER_STARTED, RESTART_PLANNED, PAUSED -> true;
      case SYNC_PLANNED, SYNC_SET_CHANGED, VOTER_REPLACED -> true;
      case MODE_ORDERED, MODE_RELAXED, PROFILE_CHANGED, POOLER_CHANGED, WITNESS_WAL_CHANGED -> true;
      case MEMBERS_RECORDED, NODE_ADDED, VOTE_ORDERED, NODE_LEAVING, NODE_REMOVED -> true;
      case VOTER_ADDED,
          VOTERS_SETTLED,
          VOTER_REMOVED,
          NODE_TAGGED,
          ZONE_CHANGED,
          NODES_DRAINED,
          NODES_UNDRAINED ->
          true;
      case TASK_ORDERED, TASK_ENDED, PARAMETERS_CHANGED, ACCESS_RULES_CHANGED -> true;
      case COMMAND_SCHEDULED, SITE_CHANGED, SCHEDULE_ENDED, HOOK_RAN ->
          first.phase().equals("primary");
      case WEBHOOK_ADDED,
          WEBHOOK_REMOVED,
          NOTIFICATIONS_RECORDED,
          PROTECTIVE_ACTION,
          ACCESS_CHANGED ->
          first.phase().equals("primary");
      case LEADER_ELECTED -> first.phase().equals("primary");
      case GENESIS, BOOTSTRAP_STARTED, PRIMARY_GRANTED, PROMOTED, PRIMARY_FENCED -> false;
      case SWITCHOVER_ABORTED, RESUME_REQUESTED, RESUMED -> false;
    };
  }

  /**
   * Returns whether the next transition is still part of a new cluster's start-up: it follows soon
   * after the previous one, and either a standby joins the synchronous set or the preferred {@code
   * leader} is elected.
   */
  private static boolean isForming(Transition before, Transition next, String leader) {
    boolean joins =
        next.what() == TransitionKind.SYNC_PLANNED
            || (next.what() == TransitionKind.LEADER_ELECTED && next.who().equals(leader))
            || next.isReason("joined");
    return joins && quiet(before, next).compareTo(FORMING) < 0;
  }

  /** Returns the node that was primary between these two parts of the history. */
  private static Optional<String> holder(List<Transition> before, List<Transition> after) {
    Optional<String> last =
        before.stream()
            .filter(it ->
                it.what() == TransitionKind.PROMOTED
                    || it.what() == TransitionKind.RESUMED
                    || it.what() == TransitionKind.RESTART_PLANNED)
            .flatMap(it -> it.node().stream())
            .reduce((_, newer) -> newer);
    return last.or(() -> after.stream().flatMap(it -> named(it).stream()).findFirst());
  }

  private static Optional<String> named(Transition transition) {
    return switch (transition.what()) {
      case PRIMARY_REVOKED, RESTART_PLANNED, PAUSED, PROMOTED, RESUMED -> transition.node();
      case SWITCHOVER_ABORTED, PRIMARY_FENCED -> transition.node();
      case SWITCHOVER_STARTED -> new TransitionWords(transition).stopping();
      case GENESIS, LEADER_ELECTED, BOOTSTRAP_STARTED, PRIMARY_GRANTED -> Optional.empty();
      case SYNC_PLANNED, SYNC_SET_CHANGED, VOTER_REPLACED, RESUME_REQUESTED -> Optional.empty();
      case MODE_ORDERED, MODE_RELAXED, PROFILE_CHANGED, POOLER_CHANGED, WITNESS_WAL_CHANGED ->
          Optional.empty();
      case MEMBERS_RECORDED, NODE_ADDED, VOTE_ORDERED, NODE_LEAVING -> Optional.empty();
      case NODE_REMOVED, VOTER_ADDED, VOTERS_SETTLED, VOTER_REMOVED -> Optional.empty();
      case NODE_TAGGED, ZONE_CHANGED, NODES_DRAINED, NODES_UNDRAINED, TASK_ORDERED, TASK_ENDED ->
          Optional.empty();
      case PARAMETERS_CHANGED, ACCESS_RULES_CHANGED -> Optional.empty();
      case COMMAND_SCHEDULED, SITE_CHANGED, SCHEDULE_ENDED, HOOK_RAN -> Optional.empty();
      case WEBHOOK_ADDED,
          WEBHOOK_REMOVED,
          NOTIFICATIONS_RECORDED,
          PROTECTIVE_ACTION,
          ACCESS_CHANGED ->
          Optional.empty();
    };
  }
}
