package dev.regent.agent.engine.postgres.layout;

import dev.regent.config.settings.local.PgBouncer;
import java.util.List;
import java.util.Optional;

/**
 * The PgBouncer instances in front of a server, and the login for them.
 *
 * @param password the password of the role {@code regent_pgbouncer}, which is the same at all
 *     instances
 * @param problem why {@code all} is empty although instances are configured, such as a missing
 *     password file
 */
public record PgBouncerAccess(List<PgBouncer> all, String password, Optional<String> problem) {
  /** The value for a server without PgBouncer. */
  public static final PgBouncerAccess NONE = new PgBouncerAccess(List.of(), "");

  public PgBouncerAccess {
    all = List.copyOf(all);
  }

  public PgBouncerAccess(List<PgBouncer> all, String password) {
    this(all, password, Optional.empty());
  }

  @Override
  public String toString() {
    return all.size() + " PgBouncer instances";
  }
}
