package dev.regent.agent.keeper;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitStore;
import java.util.Optional;

/**
 * Extends a voter's lease grant on authenticated requests from the primary's guard. It needs a
 * permit, which the voter issues with each grant and which covers one fencing token. It never makes
 * a new grant (G1).
 */
public final class Keeper {
  private final PermitStore store;
  private Optional<PermitKey> lastKey = Optional.empty();
  private long lastRound;

  public Keeper(PermitStore store) {
    this.store = store;
  }

  /**
   * Returns the key that authenticates the datagrams of the current permit, or empty if the voter
   * has issued no permit or has withdrawn it.
   */
  public Optional<PermitKey> key() {
    return store.read().map(extension -> extension.terms().key());
  }

  /**
   * Extends the lease grant, and returns whether the request may be acknowledged. A round that is
   * not newer than the last one is ignored, so that replayed datagrams cannot keep a dead primary's
   * lease alive (G3).
   *
   * @param round identifies one attempt to renew the lease
   * @param now a time after the arrival of the request
   */
  public boolean extend(PermitKey key, Round round, MonotonicTime now) {
    boolean isRepeated = lastKey.equals(Optional.of(key)) && round.bootTimeNanos() <= lastRound;
    if (isRepeated || !store.extend(key, now)) {
      return false;
    }
    lastKey = Optional.of(key);
    lastRound = round.bootTimeNanos();
    return true;
  }
}
