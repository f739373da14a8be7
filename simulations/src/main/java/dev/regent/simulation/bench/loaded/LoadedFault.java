package dev.regent.simulation.bench.loaded;

import java.util.Locale;

/** The faults of the benchmark under load. */
public enum LoadedFault {
  SWITCHOVER,
  MACHINE_LOST;

  /** Returns the name on the command line. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
