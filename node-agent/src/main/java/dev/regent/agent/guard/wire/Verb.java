package dev.regent.agent.guard.wire;

import java.util.Arrays;
import java.util.Optional;

/** The type of a message, which is the first byte of a frame's body. Numbers are never reused. */
enum Verb {
  ARM(1),
  MARK_DEAD(2),
  OBEY(3),
  START(4),
  PROMOTE(5),
  KILL(6),
  ADD_VIP(7),
  DROP_VIP(8),
  PAUSE(9),
  RENEW(10),
  ASK_RENEWAL(11),
  KEEP(12),
  HEALTH(13),
  HELLO(100),
  WELCOME(101),
  ANSWERED(102),
  POSTGRES_GONE(103),
  RENEWING(104);

  private final int number;

  Verb(int number) {
    this.number = number;
  }

  int number() {
    return number;
  }

  /** Returns the verb with this number, or nothing if it belongs to a newer version. */
  static Optional<Verb> of(int number) {
    return Arrays.stream(values()).filter(verb -> verb.number == number).findFirst();
  }
}
