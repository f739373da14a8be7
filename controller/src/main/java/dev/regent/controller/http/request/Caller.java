package dev.regent.controller.http.request;

import dev.regent.config.settings.AccessRole;
import java.util.Optional;

/**
 * Who asks.
 *
 * @param role empty for somebody who is not known
 * @param proof by what it is known, as {@code the key of a}; empty where everybody may do
 *     everything
 */
public record Caller(Optional<AccessRole> role, Optional<String> proof) {
  public static final Caller NOBODY = new Caller(Optional.empty(), Optional.empty());

  /** Whether that is enough for what asks for {@code needed}; empty asks for nothing. */
  public boolean may(Optional<AccessRole> needed) {
    return needed.isEmpty() || role.filter(own -> own.compareTo(needed.get()) >= 0).isPresent();
  }

  /** The name for the history: what the caller says of itself, and what is proven. */
  public String signed(String by) {
    return proof.map(with -> "%s, with %s".formatted(by, with)).orElse(by);
  }
}
