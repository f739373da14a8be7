package dev.regent.controller.http.view.text;

import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.event.SyncReason;

/** The reasons for role transitions, as sentences. */
public final class EventReasons {
  private EventReasons() {}

  public static String of(RevokeReason reason) {
    return switch (reason) {
      case SILENT -> "the primary did not renew its lease with a majority of voters in time";
      case POSTGRES_DOWN -> "PostgreSQL crashed or was stopped on the primary";
      case POSTGRES_UNRESPONSIVE -> "PostgreSQL on the primary stopped responding";
      case POSTGRES_STALLED -> "the primary could not write WAL to disk";
      case SESSION_ENDED -> "the Regent daemon or the machine of the primary restarted";
      case LEASE_LOST -> "the primary released its lease or fenced itself";
      case SWITCHOVER -> "the primary stopped for a switchover, and the target has all of its WAL";
      case SWITCHOVER_ABORTED -> "the switchover was aborted after the primary was told to stop";
      case OPERATOR -> "an operator forced a failover";
      case UPGRADE -> "the primary stopped for an upgrade of PostgreSQL";
      case RESTORE -> "an operator accepted a restore";
      case PROMOTION_FAILED -> "the chosen standby could not be promoted in time";
    };
  }

  public static String of(GrantReason reason) {
    return switch (reason) {
      case FIRST -> "it is the first primary: it initialized the database or has the highest LSN";
      case BEST_CANDIDATE -> "it is the best candidate, and it has every acknowledged write";
      case LAST_PROMOTED ->
          "it was the last primary and its data directory is intact, so it has all data";
      case CHOSEN -> "an operator chose it, and it meets the requirements of the replication mode";
      case WITHIN_LAG -> "its replication lag is within max-lag (performance mode)";
      case DATA_LOSS_ACCEPTED -> "an operator accepted the loss of acknowledged writes";
    };
  }

  public static String of(SyncReason reason) {
    return switch (reason) {
      case WITNESS -> "the witness confirms commits in place of a standby";
      case ZONES -> "the zones of the standbys need fewer confirmations";
      case JOINED -> "a standby caught up";
      case STANDBY_LOST ->
          "a synchronous standby was lost, and a majority agreed to continue without it";
      case REMOVED -> "an operator is removing a node";
      case SET_ASIDE -> "an operator excluded a standby, for a restart or for longer";
      case LEAVES_FOR_REBUILD ->
          "a standby leaves the synchronous set to be rewound or reinitialized";
    };
  }
}
