package dev.regent.protocol.report;

import java.util.stream.Stream;

/**
 * The ways in which an operation on a data node can fail. {@code explanations.conf} explains each.
 * Reports carry the text, so that a node can pass on a code that only a newer release knows.
 */
public enum ProblemCode {
  AHEAD("ahead"),
  ARCHIVER_BEHIND("archiver-behind"),
  BAD_CONTROL_FILE("bad-control-file"),
  BAD_HBA("bad-hba"),
  BUILD_BY_HAND("build-by-hand"),
  CANCELLED("cancelled"),
  CONTAINER_UNFIT("container-unfit"),
  DIED_AT_START("died-at-start"),
  DIVERGED("diverged"),
  FILE_FAILED("file-failed"),
  GS_CTL_FAILED("gs_ctl-failed"),
  GS_CTL_TIMEOUT("gs_ctl-timeout"),
  GS_OM_FAILED("gs_om-failed"),
  GS_OM_TIMEOUT("gs_om-timeout"),
  GS_QUERY_FAILED("gs_query-failed"),
  GS_QUERY_TIMEOUT("gs_query-timeout"),
  GUARD_LOST("guard-lost"),
  GUARD_REFUSED("guard-refused"),
  INITDB_FAILED("initdb-failed"),
  INITDB_TIMEOUT("initdb-timeout"),
  LINK_TO_NOTHING("link-to-nothing"),
  LOGIN_FAILED("login-failed"),
  LOGIN_TIMEOUT("login-timeout"),
  MOUNT_POINT("mount-point"),
  NO_ANCHOR("no-anchor"),
  NO_CONTROL_FILE("no-control-file"),
  NO_HISTORY("no-history"),
  NO_SPACE("no-space"),
  NOT_IN_RECOVERY("not-in-recovery"),
  NOT_INTACT("not-intact"),
  NOT_MOUNTED("not-mounted"),
  NOT_OURS("not-ours"),
  NOT_PRIMARY("not-primary"),
  NOT_PROMOTED("not-promoted"),
  NOT_SHUT_DOWN("not-shut-down"),
  NOT_STREAMING("not-streaming"),
  PG_BASEBACKUP_FAILED("pg_basebackup-failed"),
  PG_BASEBACKUP_TIMEOUT("pg_basebackup-timeout"),
  PG_CONTROLDATA_FAILED("pg_controldata-failed"),
  PG_CONTROLDATA_TIMEOUT("pg_controldata-timeout"),
  PG_REWIND_FAILED("pg_rewind-failed"),
  PG_REWIND_TIMEOUT("pg_rewind-timeout"),
  PG_WALDUMP_FAILED("pg_waldump-failed"),
  PG_WALDUMP_TIMEOUT("pg_waldump-timeout"),
  PRE_PROMOTE("pre-promote"),
  PRIMARY_LOST_WAL("primary-lost-wal"),
  PROCESSES_LEFT("processes-left"),
  PROGRAM_FAILED("program-failed"),
  PROGRAM_TIMEOUT("program-timeout"),
  PROMOTE_TIMEOUT("promote-timeout"),
  PROMOTED_BY_HAND("promoted-by-hand"),
  RECEIVER_LIVES("receiver-lives"),
  RECOVERY_TARGET("recovery-target"),
  RELOAD_TIMEOUT("reload-timeout"),
  REPLAY_STANDS_STILL("replay-stands-still"),
  RESTORE_FAILED("restore-failed"),
  ROLES_FAILED("roles-failed"),
  ROLES_TIMEOUT("roles-timeout"),
  SETTING_FAILED("setting-failed"),
  SETTING_OVERRIDDEN("setting-overridden"),
  SETTING_TIMEOUT("setting-timeout"),
  SETTINGS_TOO_LOW("settings-too-low"),
  SQL_FAILED("sql-failed"),
  START_TIMEOUT("start-timeout"),
  STILL_STOPPING("still-stopping"),
  STOP_BOUND("stop-bound"),
  STOPPED_IMMEDIATELY("stopped-immediately"),
  TARGET_LAGS("target-lags"),
  TARGET_SILENT("target-silent"),
  TARGET_UNFIT("target-unfit"),
  TIMELINE_TAKEN("timeline-taken"),
  TRANSACTION_OPEN("transaction-open"),
  TRIAL_FAILED("trial-failed"),
  TRIAL_TIMEOUT("trial-timeout"),
  UNFORESEEN("unforeseen"),
  UNKNOWN_SERVER("unknown-server"),
  UPGRADE_FAILED("upgrade-failed"),
  UPSTREAM_CONTROL_FILE("upstream-control-file"),
  UPSTREAM_NOT_PROMOTED("upstream-not-promoted"),
  UPSTREAM_UNREACHABLE("upstream-unreachable"),
  VERSION_FAILED("version-failed"),
  VERSION_TIMEOUT("version-timeout"),
  WAL_GONE("wal-gone"),
  WAL_MISSING("wal-missing"),
  WALSENDERS_STUCK("walsenders-stuck"),
  WITNESS_FETCH("witness-fetch"),
  WRONG_SYSTEM_ID("wrong-system-id"),
  WRONG_TIMELINE("wrong-timeline"),
  WRONG_VERSION("wrong-version");

  private final String text;

  ProblemCode(String text) {
    this.text = text;
  }

  /** Returns the code as it appears in reports, the API and the manual. */
  public String text() {
    return text;
  }

  /**
   * Returns whether this code means that the primary has declined to stop for a switchover or an
   * upgrade, and has not begun to stop (R3).
   */
  public static boolean isDeclinedStop(String text) {
    return Stream.of(
            TARGET_UNFIT,
            ARCHIVER_BEHIND,
            TARGET_LAGS,
            TARGET_SILENT,
            TRANSACTION_OPEN,
            UPGRADE_FAILED)
        .anyMatch(code -> code.text.equals(text));
  }

  /** Returns whether this code means that a node keeps its WAL until an operator chooses (A2). */
  public static boolean awaitsChoice(String text) {
    return PRIMARY_LOST_WAL.text.equals(text) || PROMOTED_BY_HAND.text.equals(text);
  }

  @Override
  public String toString() {
    return text;
  }
}
