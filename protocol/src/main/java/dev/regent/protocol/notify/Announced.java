package dev.regent.protocol.notify;

import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.Limit;
import java.util.List;

/**
 * The notifications that the coordinator has sent. A new coordinator sends the undelivered
 * messages, and announces every difference between this record and the current state.
 *
 * @param sequence increases with each record, and makes the IDs of later messages unique
 * @param timeline the timeline of the last promotion that was announced
 * @param open the messages that announced the problems that have not ended, the critical ones first
 * @param undelivered the newest messages that some receiver has not accepted
 * @param behind the names of those receivers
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
