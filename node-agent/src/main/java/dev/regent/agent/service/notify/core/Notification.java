package dev.regent.agent.service.notify.core;

import dev.regent.protocol.notify.Notice;
import dev.regent.protocol.notify.Problem;

/**
 * One message.
 *
 * @param subject identifies the problem from its beginning to its end, or the role change
 */
public record Notification(Notice.Kind kind, String subject, Problem problem, String text) {
  Notice notice() {
    return new Notice(kind, subject, problem);
  }

  /** A message that is sent again, also by another coordinator, has the same ID. */
  public String id() {
    return kind == Notice.Kind.ENDED ? subject + "-ended" : subject;
  }
}
