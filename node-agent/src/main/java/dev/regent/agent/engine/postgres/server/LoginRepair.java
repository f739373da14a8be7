package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.auth.RolesCheck;
import dev.regent.agent.engine.postgres.hba.HbaFile;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.postgres.sql.Roles;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs Regent's roles when PostgreSQL refuses the agent's own login. It connects over the Unix
 * socket as the operating system user that runs PostgreSQL. A temporary pg_hba.conf rule admits
 * only this user, and only as the role of the same name. The rule is safe, because that user has
 * full control of the data directory anyway.
 *
 * <p><b>Failure modes.</b> Nothing can be repaired on a standby, whose roles come from the primary.
 * A failed repair raises a warning and is retried.
 */
public final class LoginRepair {
  private static final Logger LOG = LoggerFactory.getLogger(LoginRepair.class);

  private static final Duration WARNING_TIME = Duration.ofMinutes(10);
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(50);

  private final ServerContext server;
  private Optional<Thread> working = Optional.empty();
  private Optional<Long> tried = Optional.empty();
  private Optional<Long> repaired = Optional.empty();

  public LoginRepair(ServerContext server) {
    this.server = server;
  }

  void admitted() {
    server.warnings().set(WarningCode.LOGIN_REFUSED, Optional.empty());
  }

  /**
   * Returns whether a failure means that the server refuses the agent's login or its superuser
   * privileges. If so, a repair starts on a separate thread.
   */
  public synchronized boolean isRefusal(JobFailed how) {
    boolean refused =
        how instanceof JobFailed.Sql sql
            && (sql.state().startsWith("28") || sql.state().equals("42501"));
    if (refused) {
      begin(how);
    }
    return refused;
  }

  private void begin(JobFailed how) {
    boolean busy = working.filter(Thread::isAlive).isPresent();
    if (busy || tried.filter(at -> !server.waits().passed(at, PAUSE)).isPresent()) {
      return;
    }
    tried = Optional.of(server.waits().now());
    working = Optional.of(server.writers().start("login", () -> repairAndSay(how)));
  }

  private void repairAndSay(JobFailed how) {
    try {
      Optional<String> why = repair();
      if (why.isEmpty()) {
        LOG.warn("PostgreSQL refused the agent: {}", how.getMessage());
        reportRepair();
      }
      server
          .warnings()
          .set(
              WarningCode.LOGIN_REFUSED,
              why.map(reason ->
                  "PostgreSQL refuses Regent's own login, so this node cannot be monitored: %s; %s"
                      .formatted(how.getMessage(), reason)));
    } catch (IOException | JobFailed failed) {
      LOG.warn("cannot repair Regent's roles: {}", failed.getMessage());
    }
  }

  /**
   * Raises a temporary warning, so that an operator who changed a password learns why the change
   * was reverted.
   */
  public synchronized void reportRepair() {
    repaired = Optional.of(server.waits().now());
    LOG.warn("roles={} were changed in the database, and have been restored", RolePasswords.ROLES);
    server
        .warnings()
        .set(
            WarningCode.ROLES,
            Optional.of(
                "Regent's roles were changed (%s), by ALTER ROLE or a dump of another cluster;"
                        .formatted(String.join(", ", RolePasswords.ROLES))
                    + " their privileges and passwords have been restored;"
                    + " to change the passwords, run regent security rotate"));
  }

  public synchronized void endRepairWarning() {
    if (repaired.filter(at -> server.waits().passed(at, WARNING_TIME)).isPresent()) {
      repaired = Optional.empty();
      server.warnings().set(WarningCode.ROLES, Optional.empty());
    }
  }

  /**
   * Repairs the agent's own role, or returns why it cannot. {@link RolesCheck} repairs the other
   * roles.
   */
  private Optional<String> repair() throws IOException, JobFailed {
    String user = server.helpers().userName();
    HbaFile.Offer rule = server.config().access().admitOwner(user);
    server.reloadUnanswered();
    try {
      if (ask(user, Sql.of("SELECT pg_is_in_recovery()")).startsWith("t")) {
        return Optional.of(
            "a standby gets its roles from the primary, where Regent repairs them; compare the"
                + " password files of both nodes");
      }
      Sql own = Sql.join(";", new Roles(server.settings().secrets()).ownLogin());
      ask(user, own);
      return Optional.empty();
    } catch (JobFailed failed) {
      return Optional.of(
          "nor does it let the user %s fix it via the socket in %s: %s; log in as a superuser and"
                  .formatted(user, server.layout().run(), failed.getMessage())
              + " give the role regent SUPERUSER, LOGIN and the password of its file");
    } finally {
      server.config().access().takeBack(rule);
      server.reloadUnanswered();
    }
  }

  /**
   * Runs SQL over the Unix socket, trying each maintenance database in turn. It retries for a short
   * time, because the server may not have read the temporary rule yet.
   */
  private String ask(String user, Sql sql) throws IOException, JobFailed {
    List<String> psql =
        List.of(
            server.settings().program("psql"),
            "-XAtqw",
            "--set=ON_ERROR_STOP=1",
            "--host=" + server.layout().run(),
            "--port=" + server.settings().endpoint().port(),
            "--username=" + user);
    long start = server.waits().now();
    Optional<JobFailed> firstFailure = Optional.empty();
    for (int attempt = 0; ; attempt++) {
      int place = attempt % MaintenanceDatabase.ALL.size();
      List<String> command = new ArrayList<>(psql);
      command.add(MaintenanceDatabase.ALL.get(place));
      try {
        return server
            .helpers()
            .runBeside(Tool.LOGIN, command, PlainSql.PREAMBLE + sql.text() + ";\n", LIMIT);
      } catch (JobFailed notYet) {
        firstFailure = place == 0 ? Optional.of(notYet) : firstFailure;
        if (place == MaintenanceDatabase.ALL.size() - 1 && server.waits().passed(start, PAUSE)) {
          throw firstFailure.orElse(notYet);
        }
      }
      Waits.pause(STEP);
    }
  }
}
