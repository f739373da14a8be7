package dev.regent.controller.http.security;

import dev.regent.controller.http.request.Caller;
import dev.regent.protocol.KeyDigest;
import java.util.Optional;

/**
 * A {@link NodeAction} whose caller has the necessary role.
 *
 * @param key the key that the caller has presented, if any
 */
public record NodeRequest(NodeAction action, Caller caller, Optional<KeyDigest> key, String body) {
  /** Refuses a request. The message tells the caller why, and what to do. */
  public static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    public Refused(String message) {
      super(message);
    }
  }

  @Override
  public String toString() {
    return action.path();
  }
}
