package dev.regent.protocol.site;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.WalPosition;
import java.util.Optional;

/**
 * What the other site's ledger had committed at some time; it may be old (X2).
 *
 * @param site its number
 * @param primary its primary, when that is who tells this
 * @param handOver the end of its WAL, when it stopped so that this site takes over
 */
public record SiteReport(
    int site,
    int epoch,
    SystemId systemId,
    Optional<Primary> primary,
    Optional<WalPosition> handOver) {
  /** A primary, and where its timeline began. */
  public record Primary(NodeId node, WalPosition promotedAt) {}

  /** Why it is not about the other half of this database. */
  public Optional<String> misfit(SiteState own, Optional<SystemId> database) {
    if (site == own.number()) {
      return Optional.of("both sites have the number " + site);
    }
    return database
        .filter(id -> !id.equals(systemId))
        .map(id -> "the other site has the database %s, and this one %s".formatted(systemId, id));
  }
}
