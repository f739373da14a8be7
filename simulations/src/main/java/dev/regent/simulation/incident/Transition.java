package dev.regent.simulation.incident;

import dev.regent.controller.http.view.text.EventReasons;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.event.SyncReason;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One ledger event from the history of a real cluster.
 *
 * @param revision the revision as {@code term.index}
 * @param node the node that the event concerns
 * @param reason the reason's code, for events that can have several reasons
 * @param at the time of the event, by the clock of the node that decided it
 */
record Transition(
    String revision,
    TransitionKind what,
    Optional<String> node,
    Optional<String> reason,
    String why,
    String details,
    Instant at,
    String phase) {

  /** Returns the node's name, or an empty string if there is none. */
  String who() {
    return node.orElse("");
  }

  /** Returns the key, which is equal for transitions that differ only in their times. */
  Key key() {
    return new Key(
        what.text() + node.map(it -> " " + it).orElse(""),
        reason.map(this::sentence).orElse(why),
        reason.isPresent());
  }

  /**
   * Returns this release's sentence for a reason code. The recorded sentence is replaced because
   * the history may be from a release with other wording.
   */
  private String sentence(String code) {
    String name = code.toUpperCase(Locale.ROOT).replace('-', '_');
    if (what == TransitionKind.PRIMARY_REVOKED) {
      return EventReasons.of(RevokeReason.valueOf(name));
    }
    if (what == TransitionKind.PRIMARY_GRANTED) {
      return EventReasons.of(GrantReason.valueOf(name));
    }
    return what == TransitionKind.SYNC_SET_CHANGED
        ? EventReasons.of(SyncReason.valueOf(name))
        : why;
  }

  boolean isReason(String name) {
    return reason.filter(name::equals).isPresent();
  }
}
