package dev.regent.agent.engine.postgres.auth;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.LoginRepair;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.Roles;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.util.List;
import java.util.Optional;

/** Repairs Regent's roles on the primary before the next login needs them. */
public final class RolesCheck implements PeriodicChecks.Check {
  private final ServerContext server;
  private final LoginRepair logins;

  /**
   * The catalog rows of the roles when they were last found correct. They are cached, because
   * verifying a password takes thousands of hashes.
   */
  private List<List<String>> right = List.of();

  private Optional<Roles> rightFor = Optional.empty();

  public RolesCheck(ServerContext server, LoginRepair logins) {
    this.server = server;
    this.logins = logins;
  }

  @Override
  public void run(SqlSession session) throws JobFailed {
    logins.endRepairWarning();
    if (session.isTrue("SELECT pg_is_in_recovery()")) {
      return;
    }
    Roles roles = new Roles(server.settings().secrets());
    List<List<String>> seen = roles.seen(session);
    if (seen.equals(right) && rightFor.equals(Optional.of(roles))) {
      return;
    }
    List<Sql> repair = roles.repair(seen);
    for (Sql statement : repair) {
      session.run(statement);
    }
    if (repair.isEmpty()) {
      right = seen;
      rightFor = Optional.of(roles);
    } else if (!isRotating(seen)) {
      logins.reportRepair();
    }
  }

  private boolean isRotating(List<List<String>> seen) {
    return Roles.superuserHasOneOf(
        server.settings().passwords().toTry().stream()
            .filter(password -> !password.equals(server.settings().secrets().superuser()))
            .toList(),
        seen);
  }
}
