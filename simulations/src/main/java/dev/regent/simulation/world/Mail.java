package dev.regent.simulation.world;

import dev.regent.protocol.message.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Holds back the messages that a script selects. The script decides when and how often they arrive,
 * if at all. A real network can do all of this too, but not on cue.
 */
public final class Mail {
  private final Consumer<Envelope> arrival;
  private final List<Envelope> kept = new ArrayList<>();
  private Predicate<Envelope> wanted = envelope -> false;

  Mail(Consumer<Envelope> arrival) {
    this.arrival = arrival;
  }

  /** Holds back the matching messages from now on. */
  public void keep(Predicate<Envelope> like) {
    wanted = like;
  }

  boolean keeps(Envelope envelope) {
    boolean keeps = wanted.test(envelope);
    if (keeps) {
      kept.add(envelope);
    }
    return keeps;
  }

  /** Returns the held messages in the order in which they were sent. */
  public List<Envelope> kept() {
    return List.copyOf(kept);
  }

  /** Stops holding back new messages. Those that are already held stay here. */
  public void pass() {
    wanted = envelope -> false;
  }

  /** Delivers the matching held messages, and keeps them so that they can be delivered again. */
  public void deliver(Predicate<Envelope> which) {
    kept().stream().filter(which).forEach(arrival);
  }
}
