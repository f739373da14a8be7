package dev.regent.protocol.site;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.util.Optional;

/**
 * This site's knowledge of which of the two sites may have a primary (X1 to X4). That site is
 * called active, and the other one is the standby site.
 *
 * @param number the number of this site, 1 or 2
 * @param epoch increases each time the primary role moves to the other site. Odd epochs belong to
 *     site 1, even ones to site 2, and 0 to neither. The site that owns the current epoch is
 *     active.
 * @param upstream the other site's primary, which all data nodes here follow
 * @param handOver if one site stopped its primary so that the other could take over, the end of
 *     that primary's WAL. The next primary must have the WAL up to that position.
 * @param timeline the newest timeline that is known to be part of the current primary's history
 */
public record SiteState(
    int number,
    int epoch,
    Optional<SiteReport.Primary> upstream,
    Optional<WalPosition> handOver,
    TimelineId timeline) {
  /** Returns the state of a cluster that has not heard from the other site yet. */
  public static SiteState first(int number, boolean standby) {
    return new SiteState(
        number, standby ? 0 : number, Optional.empty(), Optional.empty(), TimelineId.NONE);
  }

  /** Returns whether this site may have a primary (X1). */
  public boolean isActive() {
    return owns(epoch);
  }

  /** Returns whether an epoch or a timeline with this number belongs to this site (X1, X4). */
  public boolean owns(int counter) {
    return counter > 0 && counter % 2 == number % 2;
  }

  /**
   * Returns whether the given timeline is one of this site's, and is newer than {@link #timeline}.
   * If the other site took over by force, this site began such a timeline afterward, so the
   * timeline is not part of the history that the other site continued.
   */
  public boolean isAbandoned(TimelineId other) {
    return owns(other.number())
        && !timeline.equals(TimelineId.NONE)
        && other.compareTo(timeline) > 0;
  }

  /**
   * Returns the state after this site's primary has stopped at {@code end}, so that the other site
   * can take over (X2).
   */
  public SiteState handingOver(WalPosition end) {
    Invariants.require(isActive(), "only the active site hands over (X1)");
    return at(epoch + 1, Optional.of(end));
  }

  /**
   * Returns the state after an operator has forced this site to take over (X3). If this site had
   * itself stopped so that the other one could take over, {@code handOver} is kept, so the new
   * primary must still have the WAL up to that position. Forcing the takeover a second time drops
   * that condition.
   */
  public SiteState forced() {
    return at(owns(epoch + 1) ? epoch + 1 : epoch + 2, handOver.filter(_ -> !isActive()));
  }

  /** Returns the report for the other site. The {@code primary} is that of this site. */
  public SiteReport report(SystemId systemId, Optional<SiteReport.Primary> primary) {
    return new SiteReport(number, epoch, systemId, primary, handOver.filter(_ -> !isActive()));
  }

  /**
   * Returns the state after a report of the other site, or this state if the report has nothing
   * new.
   */
  public SiteState hearing(SiteReport other) {
    if (other.epoch() < epoch) {
      return this;
    }
    if (other.epoch() == epoch) {
      boolean isNewer =
          other
              .primary()
              .filter(next ->
                  upstream.stream()
                      .allMatch(known -> next.promotedAt().compareTo(known.promotedAt()) > 0))
              .isPresent();
      return isNewer && !isActive() ? following(other) : this;
    }
    if (!owns(other.epoch())) {
      return following(other);
    }
    // The other site reports a newer epoch that belongs to this site. If this is the standby site,
    // it takes the epoch only if the report has the end of the other site's WAL, which shows that
    // the other primary has stopped for a switchover. If this site is already active, it takes the
    // epoch only from a report without such a position. That happens when this cluster was formed
    // again, and so has forgotten which epoch it had reached.
    return other.handOver().isPresent() != isActive() ? at(other.epoch(), other.handOver()) : this;
  }

  private SiteState following(SiteReport other) {
    return new SiteState(
        number,
        other.epoch(),
        other.primary(),
        Optional.empty(),
        other.primary().map(one -> one.promotedAt().timeline()).orElse(TimelineId.NONE));
  }

  private SiteState at(int next, Optional<WalPosition> end) {
    return new SiteState(
        number, next, Optional.empty(), end, end.map(WalPosition::timeline).orElse(timeline));
  }
}
