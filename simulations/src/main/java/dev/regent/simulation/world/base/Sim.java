package dev.regent.simulation.world.base;

/** The infrastructure that all parts of a world share. */
public record Sim(
    Agenda agenda,
    SplitMix random,
    SimNetwork network,
    Trace trace,
    WorldProbe probe,
    RowNumbers rows) {
  /** Creates the infrastructure of a new world, which takes all randomness from {@code random}. */
  public static Sim of(Agenda agenda, SplitMix random, WorldProbe probe) {
    SimNetwork network = new SimNetwork(agenda, random.fork());
    return new Sim(agenda, random, network, new Trace(agenda), probe, new RowNumbers());
  }

  /**
   * Returns the same infrastructure with another listener for events, for a second site that has
   * checks of its own.
   */
  public Sim reportingTo(WorldProbe other) {
    return new Sim(agenda, random, network, trace, other, rows);
  }

  /** Returns a unique number for a new row. */
  public int nextRow() {
    return rows.next();
  }

  public long now() {
    return agenda.now();
  }

  /** Returns a uniformly random delay in nanoseconds, for bounds in microseconds. */
  public long briefDelay(long low, long high) {
    return random.between(low * Nanos.MICRO, high * Nanos.MICRO);
  }

  /** Returns a uniformly random delay in nanoseconds, for bounds in milliseconds. */
  public long delay(long low, long high) {
    return random.between(low * Nanos.MILLI, high * Nanos.MILLI);
  }
}
