package dev.regent.agent.service.trust;

import java.util.concurrent.Semaphore;

/**
 * Permission to read a large response from a server that has not proved that it has a node's key.
 * Only one call in the process holds it at a time. That limits the memory in use, because all nodes
 * are called in parallel.
 */
final class LargeAnswerTurn implements AutoCloseable {
  private static final Semaphore TURN = new Semaphore(1);

  private boolean isTaken;

  /**
   * Takes the permission if no other call holds it, and returns whether this call holds it. It
   * never waits.
   */
  boolean take() {
    isTaken = isTaken || TURN.tryAcquire();
    return isTaken;
  }

  @Override
  public void close() {
    if (isTaken) {
      isTaken = false;
      TURN.release();
    }
  }
}
