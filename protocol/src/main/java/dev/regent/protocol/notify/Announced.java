package dev.regent.protocol.notify;

import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.Limit;
import java.util.List;

/**
 * The ledger's record of the notifications that the coordinator has sent. A new coordinator sends
 * the undelivered messages, and announces whatever has changed since this record was written, such
 * as a new problem or a promotion.
 *
 * @param sequence a counter that increases each time this record is written. It is part of the IDs
 *     of the messages that are sent afterward, so that those differ from earlier IDs.
 * @param timeline the timeline of the last promotion that was announced
 * @param open for each problem that has not ended, the message that announced it, with the critical
 *     problems first
 * @param undelivered the newest messages that some receiver has not accepted
 * @param behind the names of the receivers that have not accepted all their messages
 */
public record Announced(
    long sequence,
    TimelineId timeline,
    @Limit(items = MAX_OPEN) List<Notice> open,
    @Limit(items = MAX_UNDELIVERED) List<Notice> undelivered,
    @Limit(bytes = Limit.CODE_BYTES, items = Notifications.MAX_WEBHOOKS + 1) List<String> behind) {
  public static final int MAX_OPEN = 100;
  public static final int MAX_UNDELIVERED = 50;

  public static Announced nothing(long sequence, TimelineId timeline) {
    return new Announced(sequence, timeline, List.of(), List.of(), List.of());
  }

  public boolean saysTheSameAs(Announced other) {
    return other.equals(new Announced(other.sequence, timeline, open, undelivered, behind));
  }
}
