package dev.regent.agent.service.notify.core;

import dev.regent.protocol.notify.Notice;
import dev.regent.protocol.notify.Problem;

/**
 * One notification.
 *
 * @param subject the ID that all messages about one occurrence of a problem share, or the ID of a
 *     promotion
 */
public record Notification(Notice.Kind kind, String subject, Problem problem, String text) {
  Notice notice() {
    return new Notice(kind, subject, problem);
  }

  /**
   * Returns the message's ID. A message that is sent again has the same ID, even if another
   * coordinator sends it.
   */
  public String id() {
    return kind == Notice.Kind.ENDED ? subject + "-ended" : subject;
  }
}
