package dev.regent.controller.actor;

import akka.actor.typed.ActorSystem;

/** Is notified when an actor system has started, and when one has terminated unexpectedly. */
public interface ClusterListener {
  /**
   * Called with the current actor system when the listener is registered, and with the new system
   * after each restart.
   */
  void up(ActorSystem<?> system);

  /**
   * Called when an actor system has terminated by itself. A new one follows, and the rest of the
   * daemon keeps running.
   */
  void down(String name);
}
