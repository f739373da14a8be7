package dev.regent.agent.postgres;

import dev.regent.agent.sql.Sql;
import java.util.List;

/** Puts Regent's roles right on the primary before the next login needs them. */
final class RolesCheck implements Checks.Check {
  private final ServerContext server;
  private final LoginRepair logins;

  /** To compare a password with its verifier takes thousands of hashes. */
  private List<List<String>> right = List.of();

  RolesCheck(ServerContext server, LoginRepair logins) {
    this.server = server;
    this.logins = logins;
  }

  @Override
  public void run(SqlSession session) throws JobFailed {
    logins.forgetWhatWasMended();
    if (session.isTrue("SELECT pg_is_in_recovery()")) {
      return;
    }
    Roles roles = new Roles(server.settings().secrets());
    List<List<String>> seen = roles.seen(session);
    if (seen.equals(right)) {
      return;
    }
    List<Sql> repair = roles.repair(seen);
    for (Sql statement : repair) {
      session.run(statement);
    }
    if (repair.isEmpty()) {
      right = seen;
    } else {
      logins.mended();
    }
  }
}
