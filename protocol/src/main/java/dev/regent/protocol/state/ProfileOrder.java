package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The timing profile that an operator has set for a running cluster. A profile is a named set of
 * timings, such as the TTL. It overrides the timings in the nodes' configuration files (V8).
 *
 * @param since the revision of the event that set it
 * @param formerTtl the TTL from before the first profile. It applies to a lease request that names
 *     no TTL, as a request does if its sender knows of no profile.
 */
public record ProfileOrder(ProfileName name, Revision since, Duration formerTtl) {

  /** Applies the event. It may raise the maximum TTL, but never lowers it. */
  static DatabaseState changed(
      DatabaseState state, Revision revision, LedgerEvent.ProfileChanged changed) {
    Invariants.require(state.ttl().isPresent(), "a profile needs a recorded maximum TTL (V8)");
    Duration maximum = Collections.max(List.of(state.ttl().orElseThrow(), changed.ttl()));
    return state
        .with(new ProfileOrder(changed.profile(), revision, state.unnamedTtl().orElseThrow()))
        .with(maximum);
  }
}
