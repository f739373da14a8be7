package dev.regent.protocol.event;

/** Why a scheduled command waits no more. */
public enum ScheduleEnd {
  /** It was accepted at its time. */
  GIVEN,
  /** A person took it back. */
  CANCELLED,
  /** It was refused at its time, or that was missed. */
  DROPPED
}
