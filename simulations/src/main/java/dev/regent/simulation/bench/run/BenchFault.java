package dev.regent.simulation.bench.run;

import java.sql.SQLException;
import java.time.Duration;

/**
 * A fault that is injected into every system.
 *
 * @param name the fault's name. It must never change, because command lines and saved results use
 *     it.
 * @param lasts the time until it is healed; if zero, it is healed as soon as clients write again
 */
record BenchFault(String name, Duration lasts, Preparation preparation) {

  /** Prepares the fault without injecting it. */
  interface Preparation {
    Ready of(RolesBeforeFault situation) throws SQLException;
  }

  /** A prepared fault that can be injected now. */
  interface Ready {
    /** Injects the fault, and returns when that is complete. */
    void strike() throws SQLException;

    /** Ends whatever remains of the fault. It is called once, even if {@link #strike} failed. */
    void heal() throws SQLException;
  }

  /** An action that injects or heals a fault. */
  interface Act {
    void on(RolesBeforeFault situation) throws SQLException;
  }

  static BenchFault of(String name, Duration lasts, Act strike, Act heal) {
    return new BenchFault(name, lasts, situation -> ready(situation, strike, heal));
  }

  static Ready ready(RolesBeforeFault situation, Act strike, Act heal) {
    return new Ready() {
      @Override
      public void strike() throws SQLException {
        strike.on(situation);
      }

      @Override
      public void heal() throws SQLException {
        heal.on(situation);
      }
    };
  }
}
