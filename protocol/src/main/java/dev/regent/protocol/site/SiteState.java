package dev.regent.protocol.site;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.util.Optional;

/**
 * Which of two sites may have a primary, as far as this one knows (X1 to X4).
 *
 * @param number of this site, 1 or 2
 * @param epoch rises with each move; odd ones are site 1's and even ones site 2's; 0 is nobody's
 * @param upstream the other site's primary, which all data nodes here follow
 * @param handOver the end of the WAL with which this epoch was given away, or received
 * @param timeline the newest that is known to lead to the present primary
 */
public record SiteState(
    int number,
    int epoch,
    Optional<SiteReport.Primary> upstream,
    Optional<WalPosition> handOver,
    TimelineId timeline) {
  /** Of a cell that has heard nothing of the other one yet. */
  public static SiteState first(int number, boolean standby) {
    return new SiteState(
        number, standby ? 0 : number, Optional.empty(), Optional.empty(), TimelineId.NONE);
  }

  /** X1: whether this site may have a primary. */
  public boolean isActive() {
    return owns(epoch);
  }

  /** X4: whether that epoch, or timeline, is one of this site's. */
  public boolean owns(int counter) {
    return counter > 0 && counter % 2 == number % 2;
  }

  /** Whether a directory on that timeline went on here after the other site had taken over. */
  public boolean isAbandoned(TimelineId other) {
    return owns(other.number())
        && !timeline.equals(TimelineId.NONE)
        && other.compareTo(timeline) > 0;
  }

  /** X2: its primary has stopped at {@code end}. */
  public SiteState handingOver(WalPosition end) {
    Invariants.require(isActive(), "only the active site hands over (X1)");
    return at(epoch + 1, Optional.of(end));
  }

  /**
   * X3: by a person's word. A site that takes back what it gave waits for that end, until it is
   * forced again.
   */
  public SiteState forced() {
    return at(owns(epoch + 1) ? epoch + 1 : epoch + 2, handOver.filter(_ -> !isActive()));
  }

  /** What the other site is told; {@code primary} is this site's. */
  public SiteReport report(SystemId systemId, Optional<SiteReport.Primary> primary) {
    return new SiteReport(number, epoch, systemId, primary, handOver.filter(_ -> !isActive()));
  }

  /** After that report; the same when it is no news. */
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
    // A standby takes what it is given; an active cell that was formed anew learns its epoch.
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
