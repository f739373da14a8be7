package dev.regent.simulation.drill;

import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Timings;
import java.sql.SQLException;
import java.time.Duration;

/** A fault that a drill injects. */
public interface Fault {
  /** Returns the fault's name in tables and files. The name must never change. */
  String name();

  /** Returns the name of this variant of the fault, or an empty string if there is only one. */
  default String variant() {
    return "";
  }

  /** Returns the expected effect. */
  Effect effect();

  /** Returns the minimum time before the fault is healed, however soon clients can write again. */
  default Duration atLeast(Timings timings) {
    return switch (effect()) {
      case MOVES, DOWN -> Duration.ZERO;
      case STAYS, EITHER -> timings.watch();
    };
  }

  /** Prepares the fault without injecting it. */
  Ready prepare(Scene scene) throws SQLException;

  /** The expected effect of a fault. */
  enum Effect {
    /** Another data node becomes primary. */
    MOVES,
    /** The primary stays where it is. */
    STAYS,
    /** The primary may move or stay. */
    EITHER,
    /** The cluster is down until the fault is healed. */
    DOWN
  }

  /** A prepared fault that can be injected now. */
  interface Ready {
    /** Injects the fault, and returns when that is complete. */
    void inject() throws SQLException;

    /** Ends whatever remains of the fault. It is called once, even if {@link #inject} failed. */
    default void heal() throws SQLException {}
  }
}
