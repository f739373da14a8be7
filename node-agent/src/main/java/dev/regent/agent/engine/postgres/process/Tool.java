package dev.regent.agent.engine.postgres.process;

import dev.regent.protocol.report.ProblemCode;

/**
 * A program that {@link ToolRunner} runs, with the problem codes for its failure and its timeout.
 *
 * @param name names the program in messages and in the name of its log file
 */
public record Tool(String name, ProblemCode failed, ProblemCode timeout) {
  public static final Tool GS_CTL =
      new Tool("gs_ctl", ProblemCode.GS_CTL_FAILED, ProblemCode.GS_CTL_TIMEOUT);
  public static final Tool GS_OM =
      new Tool("gs_om", ProblemCode.GS_OM_FAILED, ProblemCode.GS_OM_TIMEOUT);
  public static final Tool GS_QUERY =
      new Tool("gs_query", ProblemCode.GS_QUERY_FAILED, ProblemCode.GS_QUERY_TIMEOUT);
  public static final Tool INITDB =
      new Tool("initdb", ProblemCode.INITDB_FAILED, ProblemCode.INITDB_TIMEOUT);
  public static final Tool LOGIN =
      new Tool("login", ProblemCode.LOGIN_FAILED, ProblemCode.LOGIN_TIMEOUT);
  public static final Tool PG_BASEBACKUP =
      new Tool(
          "pg_basebackup", ProblemCode.PG_BASEBACKUP_FAILED, ProblemCode.PG_BASEBACKUP_TIMEOUT);
  public static final Tool PG_CONTROLDATA =
      new Tool(
          "pg_controldata", ProblemCode.PG_CONTROLDATA_FAILED, ProblemCode.PG_CONTROLDATA_TIMEOUT);
  public static final Tool PG_REWIND =
      new Tool("pg_rewind", ProblemCode.PG_REWIND_FAILED, ProblemCode.PG_REWIND_TIMEOUT);
  public static final Tool PG_WALDUMP =
      new Tool("pg_waldump", ProblemCode.PG_WALDUMP_FAILED, ProblemCode.PG_WALDUMP_TIMEOUT);
  public static final Tool ROLES =
      new Tool("roles", ProblemCode.ROLES_FAILED, ProblemCode.ROLES_TIMEOUT);
  public static final Tool SETTING =
      new Tool("setting", ProblemCode.SETTING_FAILED, ProblemCode.SETTING_TIMEOUT);
  public static final Tool TRIAL =
      new Tool("trial", ProblemCode.TRIAL_FAILED, ProblemCode.TRIAL_TIMEOUT);
  public static final Tool VERSION =
      new Tool("version", ProblemCode.VERSION_FAILED, ProblemCode.VERSION_TIMEOUT);

  /** Returns a program that has no codes of its own. */
  public static Tool other(String name) {
    return new Tool(name, ProblemCode.PROGRAM_FAILED, ProblemCode.PROGRAM_TIMEOUT);
  }
}
