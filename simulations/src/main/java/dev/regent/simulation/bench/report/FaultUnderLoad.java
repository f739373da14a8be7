package dev.regent.simulation.bench.report;

/** A fault and the load under which it is injected, by their names on the command line. */
public record FaultUnderLoad(String fault, String load) {
  /** Returns a description for use in a sentence. */
  @Override
  public String toString() {
    return load.equals(RunOutcome.NO_LOAD) ? fault : "%s under load %s".formatted(fault, load);
  }
}
