package dev.regent.agent.engine.postgres.job;

import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.protocol.report.ProblemCode;

/** The failure of a job. {@link JobRunner} turns it into a {@link JobResult.Failed}. */
public class JobFailed extends Exception {
  private static final long serialVersionUID = 1L;

  private final ProblemCode code;
  private final boolean retry;

  private JobFailed(ProblemCode code, String message, boolean retry) {
    super(message);
    this.code = code;
    this.retry = retry;
  }

  public ProblemCode code() {
    return code;
  }

  /** Creates a failure after which a later attempt can succeed without the operator's help. */
  public static JobFailed retry(ProblemCode code, String message) {
    return new JobFailed(code, message, true);
  }

  /** Creates a failure that the operator must fix before another attempt can succeed. */
  public static JobFailed stop(ProblemCode code, String message) {
    return new JobFailed(code, message, false);
  }

  public JobResult.Failed result() {
    return new JobResult.Failed(code, String.valueOf(getMessage()), retry);
  }

  /** The server refused a statement or a connection, or did not answer within its deadline. */
  public static final class Sql extends JobFailed {
    private static final long serialVersionUID = 1L;

    /** SQLSTATE 53300: the server is running, but all its connection slots are taken. */
    public static final String TOO_MANY_CONNECTIONS = "53300";

    /** SQLSTATE XX000: during a login, it means that this machine lacks the database's locale. */
    public static final String INTERNAL_ERROR = "XX000";

    /** SQLSTATE 57P03: the server is starting up or shutting down. */
    public static final String CANNOT_CONNECT_NOW = "57P03";

    private final String state;

    public Sql(String message, String state) {
      super(ProblemCode.SQL_FAILED, message + " (SQLSTATE " + state + ")", true);
      this.state = state;
    }

    public String state() {
      return state;
    }
  }
}
