package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.sql.Roles;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.io.IOException;
import java.util.Optional;

/** Applies the current passwords and certificate authorities to a server that may be running. */
public record ServerSecrets(ServerContext server) {
  /** Rewrites the server's password file and certificates, and has it load them. */
  public void write() throws IOException {
    server.config().writePassfile();
    // Fail if a new certificate cannot be issued. A start may fall back to the previous
    // certificate, but a rotation must not, because it is about to distrust the authority that
    // signed that certificate.
    if (server.settings().security().isPresent()) {
      server.settings().security().get().requireCurrentCertificate();
    }
    new ServerTls(server.settings()).writeFiles(server.files());
    server.reloadUnanswered();
  }

  /**
   * Returns the server's current time if its roles already have the current passwords, and
   * otherwise nothing.
   */
  public Optional<String> timeIfAltered() throws JobFailed {
    Roles roles = new Roles(server.settings().secrets());
    try (SqlSession session = server.sessions().fresh()) {
      return roles.repair(roles.seen(session)).isEmpty()
          ? Optional.of(session.value("SELECT now()"))
          : Optional.empty();
    }
  }

  /**
   * Ends the sessions of Regent's roles that began before this time, because they may have logged
   * in with the old passwords (Y5).
   *
   * @return false if the call must be repeated later, because a login that began before that time
   *     could still finish
   */
  public boolean endSessionsBefore(String time) throws JobFailed {
    try (SqlSession session = server.sessions().fresh()) {
      boolean isLast =
          session.isTrue(
              "SELECT now() > ?::timestamptz + current_setting('authentication_timeout')::interval",
              time);
      session.run(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL)"
              + " WHERE client_port IS NOT NULL AND pid <> pg_backend_pid()"
              + " AND backend_start < ?::timestamptz AND pg_get_userbyid(usesysid) = ANY (?)",
          time,
          Sql.array(RolePasswords.ROLES));
      return isLast;
    }
  }

  /** On the primary, gives Regent's roles the passwords in force. */
  public void alterRoles() throws JobFailed {
    Roles roles = new Roles(server.settings().secrets());
    try (SqlSession session = server.sessions().fresh()) {
      for (Sql statement : roles.repair(roles.seen(session))) {
        session.run(statement);
      }
    }
  }
}
