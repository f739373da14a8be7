package dev.regent.agent.engine.postgres.layout;

import dev.regent.protocol.Invariants;
import java.util.List;

/**
 * The passwords of Regent's three roles. They reach PostgreSQL only through a password file with
 * mode 0600 and as SCRAM verifiers, never through argv, a connection string or a log.
 */
public record RolePasswords(String superuser, String replication, String rewind) {
  /** The superuser for the agent's own sessions, on this node and on its peers. */
  public static final String SUPERUSER_ROLE = "regent";

  /** The role with the REPLICATION attribute, for WAL receivers and pg_basebackup. */
  public static final String REPLICATION_ROLE = "regent_repl";

  /** The role for pg_rewind. It may only execute the four functions that pg_rewind calls. */
  public static final String REWIND_ROLE = "regent_rewind";

  /** The managed poolers look up password verifiers as this role. It has no password itself. */
  public static final String POOLER_ROLE = "regent_pooler";

  /** The group role of the logins that the poolers on application machines use. */
  public static final String POOLER_GROUP = "regent_poolers";

  public static final List<String> ROLES = List.of(SUPERUSER_ROLE, REPLICATION_ROLE, REWIND_ROLE);

  public RolePasswords {
    for (String password : List.of(superuser, replication, rewind)) {
      Invariants.require(
          !password.isEmpty() && password.chars().noneMatch(c -> c < ' '),
          "passwords are not empty and have no control characters");
    }
  }

  @Override
  public String toString() {
    return "Secrets[hidden]";
  }
}
