package dev.regent.protocol.event;

/** The reason why a command was removed from the schedule. */
public enum ScheduleEnd {
  /** The command was accepted at its scheduled time. */
  GIVEN,
  /** An operator canceled the command. */
  CANCELLED,
  /** The command was refused at its scheduled time, or that time was missed. */
  DROPPED
}
