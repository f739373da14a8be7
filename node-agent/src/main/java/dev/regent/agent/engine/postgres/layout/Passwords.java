package dev.regent.agent.engine.postgres.layout;

import java.util.List;
import java.util.stream.Stream;

/** The passwords of Regent's roles, which a rotation replaces while the daemon runs. */
public final class Passwords {
  private volatile RolePasswords current;
  private volatile List<String> superuser;

  public Passwords(RolePasswords current) {
    this.current = current;
    this.superuser = List.of(current.superuser());
  }

  public RolePasswords current() {
    return current;
  }

  /** Returns the superuser's passwords in the order in which a login tries them. */
  public List<String> toTry() {
    return superuser;
  }

  /**
   * Replaces the passwords.
   *
   * @param others the superuser's previous and next passwords. A standby receives a new password by
   *     replaying WAL, so its server can get it earlier or later than its daemon does.
   */
  public void use(RolePasswords next, List<String> others) {
    List<String> all =
        Stream.concat(Stream.of(next.superuser()), others.stream()).distinct().toList();
    // Try the first password again at the end, because the standby may replay the change between
    // two attempts.
    superuser =
        all.size() == 1 ? all : Stream.concat(all.stream(), Stream.of(all.getFirst())).toList();
    current = next;
  }
}
