package dev.regent.simulation.world.base;

/** One direction of the link between two nodes, with its faults. */
public final class Link {
  boolean cut;
  boolean streamsCut;
  boolean messagesCut;
  int lossPercent;
  int duplicatePercent;
  int latePercent;
  long delayMin = 150 * Nanos.MICRO;
  long delayMax = 800 * Nanos.MICRO;

  /** Blocks or unblocks all traffic. */
  public void cut(boolean is) {
    cut = is;
  }

  /** Blocks or unblocks only replication, like a firewall rule for PostgreSQL's port. */
  public void cutStreams(boolean is) {
    streamsCut = is;
  }

  /**
   * Blocks or unblocks only the messages between the daemons and to their keepers, and leaves
   * replication alone.
   */
  public void cutMessages(boolean is) {
    messagesCut = is;
  }

  boolean carriesMessages() {
    return !cut && !messagesCut;
  }

  /** Returns whether connections between two servers get through. */
  public boolean carriesStreams() {
    return !cut && !streamsCut;
  }

  public Link losing(int percent) {
    lossPercent = percent;
    return this;
  }

  public Link duplicating(int percent) {
    duplicatePercent = percent;
    return this;
  }

  /** Delays this percentage of the messages by up to ten seconds. */
  public Link late(int percent) {
    latePercent = percent;
    return this;
  }

  public Link delaying(long min, long max) {
    delayMin = min;
    delayMax = max;
    return this;
  }

  /** Removes all faults. */
  public void heal() {
    cut = false;
    streamsCut = false;
    messagesCut = false;
    lossPercent = 0;
    duplicatePercent = 0;
    latePercent = 0;
    delayMin = 150 * Nanos.MICRO;
    delayMax = 800 * Nanos.MICRO;
  }
}
