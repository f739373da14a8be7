package dev.regent.simulation.scheme.vrrp;

import dev.regent.simulation.scheme.vrrp.VrrpSettings.TrackSettings;
import dev.regent.simulation.world.base.Agenda;
import dev.regent.simulation.world.base.Life;

/**
 * Runs a keepalived check script periodically, and tracks whether the check counts as successful.
 * That changes only after {@code fall} consecutive failures or {@code rise} consecutive successes.
 */
final class Track {
  private final Agenda agenda;
  private final TrackSettings settings;
  private final Check check;
  private final Runnable changed;
  private boolean succeeds;
  private int inARow;

  Track(Agenda agenda, TrackSettings settings, Check check, Runnable changed) {
    this.agenda = agenda;
    this.settings = settings;
    this.check = check;
    this.changed = changed;
  }

  boolean succeeds() {
    return succeeds;
  }

  /**
   * Starts with {@code state} as the check's result so far, and schedules the first run in the
   * process {@code life} after {@code first} nanoseconds.
   */
  void begin(Life life, boolean state, long first) {
    succeeds = state;
    inARow = 0;
    agenda.after(first, life, () -> runOnce(life));
  }

  private void runOnce(Life life) {
    agenda.after(settings.each(), life, () -> runOnce(life));
    switch (check.run()) {
      case SUCCESS -> count(true);
      case FAILURE -> count(false);
      // A hung script is killed just before the next run, so that two never run at once.
      case HANGS -> agenda.after(settings.each() - 1, life, () -> count(false));
    }
  }

  private void count(boolean success) {
    if (success == succeeds) {
      inARow = 0;
      return;
    }
    inARow++;
    if (inARow >= (success ? settings.rise() : settings.fall())) {
      inARow = 0;
      succeeds = success;
      changed.run();
    }
  }
}
