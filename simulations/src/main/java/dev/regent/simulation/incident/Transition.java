package dev.regent.simulation.incident;

import dev.regent.controller.http.view.text.EventReasons;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.event.SyncReason;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One transition of a real cluster, as its history tells it.
 *
 * @param revision {@code term.index}
 * @param node whom it concerns
 * @param reason for events that have several
 * @param at by the clock of the node that decided it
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

  /** The node, or nothing that is a name. */
  String who() {
    return node.orElse("");
  }

  /** What two transitions share that are the same but for their times. */
  Key key() {
    return new Key(
        what.text() + node.map(it -> " " + it).orElse(""),
        reason.map(this::sentence).orElse(why),
        reason.isPresent());
  }

  /** This release's sentence for a reason. The history may be from a release with other wording. */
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
