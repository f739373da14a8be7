package dev.regent.agent.keeper;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitStore;
import java.util.Optional;

/** Answers authenticated requests under its voter's permit. It never grants a new token (G1). */
public final class Keeper {
  private final PermitStore store;
  private Optional<PermitKey> lastKey = Optional.empty();
  private long lastRound;

  public Keeper(PermitStore store) {
    this.store = store;
  }

  /** Returns the key of the open permit. */
  public Optional<PermitKey> key() {
    return store.read().map(extension -> extension.terms().key());
  }

  /**
   * Extends the grant, and returns whether the round may be acknowledged. A repeated round is
   * ignored, so that replayed datagrams cannot keep a dead primary's lease alive (G3).
   *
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
