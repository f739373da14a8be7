package dev.regent.simulation.mutants.scene.health;

import dev.regent.agent.service.health.core.Autonomy;
import dev.regent.agent.service.health.core.ProtectiveSwitchover;
import dev.regent.agent.service.health.core.SpaceReading;
import dev.regent.agent.service.health.core.SpaceRules;
import dev.regent.agent.service.health.core.SpaceState;
import dev.regent.agent.service.health.core.SpaceUsage;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.health.VolumeSpace;
import java.util.Optional;

/**
 * A model of a data node's volume of 10,000 MB. It runs the real {@link SpaceRules}, which decide
 * what a node does when its volume fills up. Sizes are in MB.
 */
final class ModelVolume {
  private static final long TOTAL = 10_000;
  private static final long RESERVE = SpaceRules.reserveBytes(TOTAL << 20) >> 20;

  long tables = 5000;
  long temporary;
  long unarchived;
  long slot;
  long other;
  long copy;

  /**
   * Whether a client keeps writing after Regent has stopped writes, by overriding the read-only
   * default of its transactions.
   */
  boolean stubbornWriter;

  boolean acceptsSessions = true;
  SpaceState state = SpaceState.NONE;
  SpaceReading.Reserve reserve = SpaceReading.Reserve.MISSING;
  ProtectiveSwitchover switchover = ProtectiveSwitchover.NONE;
  private long wal;

  long free() {
    return Math.max(
        0,
        TOTAL
            - tables
            - temporary
            - wal
            - other
            - copy
            - (reserve == SpaceReading.Reserve.ALLOCATED ? RESERVE : 0));
  }

  boolean isStopped() {
    return state.stop().isPresent();
  }

  VolumeSpace space() {
    return new VolumeSpace("data", TOTAL << 20, free() << 20, Optional.empty(), Optional.empty());
  }

  /** Applies the rules once, and returns the cause if they call for a switchover. */
  Optional<ProtectiveSwitchover.Cause> step(Autonomy autonomy, MonotonicTime now) {
    long needed = Math.max(unarchived, slot);
    wal = Math.max(wal, needed);
    var usage =
        new SpaceUsage(
            tables << 20,
            temporary << 20,
            wal << 20,
            unarchived << 20,
            Optional.of(new SpaceUsage.Slot("consumer", slot << 20)),
            (wal - needed) << 20,
            0,
            other << 20);
    var reading =
        new SpaceReading(
            TOTAL << 20,
            free() << 20,
            reserve,
            RESERVE << 20,
            Optional.of(usage).filter(_ -> state.low()));
    SpaceRules.Step step = SpaceRules.decide(state, reading, autonomy, now);
    state = step.next();
    step.actions().forEach(this::carryOut);
    return ProtectiveSwitchover.Cause.of(step.actions());
  }

  private void carryOut(SpaceRules.Action action) {
    switch (action) {
      case RELEASE_RESERVE -> reserve = SpaceReading.Reserve.RELEASED;
      case ALLOCATE_RESERVE -> reserve = SpaceReading.Reserve.ALLOCATED;
      case CANCEL_LARGEST_QUERY -> temporary = 0;
      case END_WRITERS -> stubbornWriter = false;
      case CHECKPOINT -> {
        slot = state.slotLimit().filter(limit -> (limit >> 20) < slot).isPresent() ? 0 : slot;
        wal = Math.max(unarchived, slot);
      }
      case GIVE_UP_COPIES -> copy = 0;
      case SWITCH_OVER, MOVE_WRITES -> {}
    }
  }
}
