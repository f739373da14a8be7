package dev.regent.agent.postgres.server;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.sql.Roles;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.sql.Sql;
import java.io.IOException;

/** Brings the passwords and authorities in force to a server that may be running. */
public record ServerSecrets(ServerContext server) {
  /** Rewrites the server's password file and certificates, and has it load them. */
  public void write() throws IOException {
    server.config().writePassfile();
    // A start may use the last certificate, but a rotation is about to distrust its authority.
    if (server.settings().security().isPresent()) {
      server.settings().security().get().requireCurrentCertificate();
    }
    new ServerTls(server.settings()).writeFiles(server.files());
    server.reloadUnanswered();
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
