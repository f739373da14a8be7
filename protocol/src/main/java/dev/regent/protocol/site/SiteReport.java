package dev.regent.protocol.site;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.WalPosition;
import java.util.Optional;

/**
 * A state that the other site's ledger has committed. It may be out of date (X2).
 *
 * @param site the number of the reporting site
 * @param epoch says which site may have a primary (see {@link SiteState})
 * @param primary the reporting site's primary, if the report comes from that primary
 * @param handOver the end of that site's WAL, if it has stopped so that this site can take over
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
