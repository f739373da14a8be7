package dev.regent.simulation.incident;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The kinds of ledger events that this version can read from an exported history, named as in the
 * HTTP API.
 */
enum TransitionKind {
  GENESIS,
  LEADER_ELECTED,
  BOOTSTRAP_STARTED,
  PRIMARY_GRANTED,
  RESTART_PLANNED,
  PROMOTED,
  PRIMARY_REVOKED,
  PRIMARY_FENCED,
  SWITCHOVER_STARTED,
  SWITCHOVER_ABORTED,
  SYNC_PLANNED,
  SYNC_SET_CHANGED,
  VOTER_REPLACED,
  PAUSED,
  RESUME_REQUESTED,
  RESUMED,
  PROFILE_CHANGED,
  POOLER_CHANGED,
  WITNESS_WAL_CHANGED,
  MODE_ORDERED,
  MODE_RELAXED,
  MEMBERS_RECORDED,
  NODE_ADDED,
  VOTE_ORDERED,
  NODE_LEAVING,
  NODE_REMOVED,
  VOTER_ADDED,
  VOTERS_SETTLED,
  VOTER_REMOVED,
  NODE_TAGGED,
  ZONE_CHANGED,
  NODES_DRAINED,
  NODES_UNDRAINED,
  TASK_ORDERED,
  TASK_ENDED,
  PARAMETERS_CHANGED,
  ACCESS_RULES_CHANGED,
  COMMAND_SCHEDULED,
  SITE_CHANGED,
  SCHEDULE_ENDED,
  HOOK_RAN,
  WEBHOOK_ADDED,
  WEBHOOK_REMOVED,
  NOTIFICATIONS_RECORDED,
  PROTECTIVE_ACTION,
  ACCESS_CHANGED;

  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<TransitionKind> named(String text) {
    return Arrays.stream(values()).filter(each -> each.text().equals(text)).findFirst();
  }

  static List<String> texts() {
    return Arrays.stream(values()).map(TransitionKind::text).toList();
  }
}
