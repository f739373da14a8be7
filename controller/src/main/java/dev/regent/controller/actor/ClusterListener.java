package dev.regent.controller.actor;

import akka.actor.typed.ActorSystem;

/** Is notified when an actor system has started, and when one has terminated unexpectedly. */
public interface ClusterListener {
  /** Called when a new actor system takes over. */
  void up(ActorSystem<?> system);

  /**
   * Called when an actor system has terminated by itself. A new one follows, and the rest of the
   * daemon keeps running.
   */
  void down(String name);
}
