package dev.regent.agent.postgres.layout;

import dev.regent.config.settings.local.PgBouncer;
import java.util.List;

/**
 * The PgBouncer instances in front of a server, and how to log in to them.
 *
 * @param password of the role {@code regent_pgbouncer}, at each of them
 */
public record PgBouncerAccess(List<PgBouncer> all, String password) {
  /** Of a server that has none. */
  public static final PgBouncerAccess NONE = new PgBouncerAccess(List.of(), "");

  public PgBouncerAccess {
    all = List.copyOf(all);
  }

  @Override
  public String toString() {
    return all.size() + " PgBouncer instances";
  }
}
