package dev.regent.controller.actor.voter;

import akka.actor.typed.javadsl.TimerScheduler;
import dev.regent.controller.voter.VoterInput;
import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The voter's one timer, set to the time at which it next wants to be woken. */
final class VoterTimer {
  private static final Duration SOONEST = Duration.ofMillis(1);
  private static final DatabaseCommand RINGING = new DatabaseCommand.Wake();

  private final TimerScheduler<DatabaseCommand> timers;
  private final Supplier<MonotonicTime> clock;
  private Optional<MonotonicTime> armed = Optional.empty();

  VoterTimer(TimerScheduler<DatabaseCommand> timers, Supplier<MonotonicTime> clock) {
    this.timers = timers;
    this.clock = clock;
  }

  /**
   * Sets the timer, replacing its previous time. Most steps ask for the same time again, and the
   * running timer is then left alone.
   *
   * <p>A timer that is no longer active is set again even for the same time. Akka stashes messages
   * during a journal write, and may have dropped the timer's message because the stash was full.
   */
  void set(MonotonicTime when) {
    if (armed.equals(Optional.of(when)) && timers.isTimerActive(RINGING)) {
      return;
    }
    armed = Optional.of(when);
    Duration left = when.since(clock.get());
    timers.startSingleTimer(RINGING, left.compareTo(SOONEST) < 0 ? SOONEST : left);
  }

  VoterInput rang() {
    armed = Optional.empty();
    return new VoterInput.Wake();
  }

  /** Forgets the time, so that a restarted voter sets the timer again. */
  void forget() {
    armed = Optional.empty();
  }
}
