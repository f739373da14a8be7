package dev.regent.protocol.site;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.WalPosition;
import java.util.Optional;

/**
 * What the other site reports about itself. That site's ledger has committed this state, but it may
 * be out of date (X2).
 *
 * @param site the number of the reporting site
 * @param epoch a counter that increases each time the primary role moves between the sites. Site 1
 *     may have a primary if it is odd, and site 2 if it is even (see {@link SiteState}).
 * @param primary the reporting site's primary, if the report comes from that primary
 * @param handOver the end of the reporting site's WAL, if its primary has stopped so that the site
 *     that receives the report can take over
 */
public record SiteReport(
    int site,
    int epoch,
    SystemId systemId,
    Optional<Primary> primary,
    Optional<WalPosition> handOver) {
  /** A primary, and the position at which its timeline began. */
  public record Primary(NodeId node, WalPosition promotedAt) {}

  /** Returns why this report cannot come from this database cluster's other site, if it cannot. */
  public Optional<String> misfit(SiteState own, Optional<SystemId> database) {
    if (site == own.number()) {
      return Optional.of("both sites have the number " + site);
    }
    return database
        .filter(id -> !id.equals(systemId))
        .map(id -> "the other site has the database %s, and this one %s".formatted(systemId, id));
  }
}
