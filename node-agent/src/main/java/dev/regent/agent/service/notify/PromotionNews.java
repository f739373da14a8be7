package dev.regent.agent.service.notify;

import dev.regent.agent.service.notify.core.Announcer;
import dev.regent.agent.service.notify.core.PlannedWork;
import dev.regent.controller.http.view.text.EventReasons;
import dev.regent.controller.journal.History;
import dev.regent.controller.journal.JournalRefused;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.text.MessageText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes a promotion and its reason, from the ledger entries in this node's journal. */
final class PromotionNews {
  private static final Logger LOG = LoggerFactory.getLogger(PromotionNews.class);
  private static final int MOST_ENTRIES = 200;

  private PromotionNews() {}

  static Announcer.Finding of(Promotion promotion, Revision newest, History history) {
    String code = "promotion";
    String why = "";
    String by = "";
    for (LedgerEvent event : eventsBefore(promotion, newest, history).reversed()) {
      if (event instanceof LedgerEvent.SwitchoverStarted started) {
        by = " The switchover was requested by %s.".formatted(started.by());
      } else if (event instanceof LedgerEvent.RestartPlanned) {
        code = "restart";
        why = " PostgreSQL was restarted in place.";
      } else if (event instanceof LedgerEvent.PrimaryRevoked revoked) {
        code =
            PlannedWork.isPlanned(revoked.reason())
                ? MessageText.name(revoked.reason())
                : "failover";
        why =
            revoked.reason() == RevokeReason.SWITCHOVER
                ? by
                : " Reason: %s.".formatted(EventReasons.of(revoked.reason()));
      }
    }
    return new Announcer.Finding(
        new Problem(code, Optional.of(promotion.node()), false),
        "%s is the primary, on timeline %s.%s"
            .formatted(promotion.node(), promotion.timeline(), why));
  }

  /**
   * Returns the events that led to the promotion, from the time when the previous primary last
   * served. The newest comes first.
   */
  private static List<LedgerEvent> eventsBefore(
      Promotion promotion, Revision newest, History history) {
    try (history) {
      return Stream.iterate(
              history.find(newest),
              Optional::isPresent,
              entry -> history.find(entry.orElseThrow().previous()))
          .limit(MOST_ENTRIES)
          .map(Optional::orElseThrow)
          .dropWhile(entry -> entry.state().lastPromoted().equals(Optional.of(promotion)))
          .takeWhile(entry -> !(entry.state().phase() instanceof Phase.Primary))
          .map(Entry::event)
          .toList();
    } catch (JournalRefused unreadable) {
      LOG.warn("A promotion is announced without its reason: {}", unreadable.getMessage());
      return List.of();
    }
  }
}
