package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.Token;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.site.SiteState;
import java.util.Optional;

/** Applies the event by which a cluster becomes the standby of another site, or stops being one. */
final class SiteChange {
  private SiteChange() {}

  static DatabaseState changed(DatabaseState state, LedgerEvent.SiteChanged changed) {
    SiteState site = changed.site();
    Invariants.require(
        state.site().stream().allMatch(before -> before.epoch() <= site.epoch()),
        "epochs rise (X1)");
    DatabaseState next =
        changed.systemId().map(state::with).orElse(state).with(site).with(site.timeline());
    if (site.isActive() || state.phase() instanceof Phase.Standby) {
      return next;
    }
    Invariants.require(
        !(state.phase() instanceof Phase.Paused || state.phase() instanceof Phase.Resuming),
        "no role changes in a pause (H6)");
    Optional<Token> last =
        state.phase() instanceof Phase.Revoked revoked
            ? Optional.of(revoked.token())
            : state.phase().leasable();
    return next.neverPromoted()
        .with(SyncSet.ALONE, Optional.empty())
        .with(new Phase.Standby(last, state.phase().lastHolder().map(Session::node)));
  }
}
