package dev.regent.controller.http.request;

import dev.regent.config.settings.AccessRole;
import java.util.Optional;

/**
 * The sender of a request.
 *
 * @param role empty if the caller is not authenticated
 * @param proof what authenticated the caller, such as "the key of db1" for the TLS key of the node
 *     db1; empty in an open cluster
 */
public record Caller(Optional<AccessRole> role, Optional<String> proof) {
  public static final Caller NOBODY = new Caller(Optional.empty(), Optional.empty());

  /**
   * Returns whether the caller has at least the role {@code needed}. If {@code needed} is empty,
   * every caller qualifies.
   */
  public boolean may(Optional<AccessRole> needed) {
    return needed.isEmpty() || role.filter(own -> own.compareTo(needed.get()) >= 0).isPresent();
  }

  /**
   * Returns the name for the history: the name that the caller gives, followed by what
   * authenticated the caller.
   */
  public String signed(String by) {
    return proof.map(with -> "%s, with %s".formatted(by, with)).orElse(by);
  }
}
