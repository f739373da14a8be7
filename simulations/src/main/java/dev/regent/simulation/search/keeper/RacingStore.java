package dev.regent.simulation.search.keeper;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.permit.Extension;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitStore;
import dev.regent.protocol.permit.PermitTerms;
import java.util.Optional;

/**
 * Holds the permit that a voter shares with its keeper, in a form that the search can copy. To
 * model a race, it can let the keeper extend the lease grant while the voter is handling an input.
 */
final class RacingStore implements PermitStore {
  private Optional<Extension> open;
  private Optional<MonotonicTime> race;
  private Optional<Extension> raced = Optional.empty();

  /**
   * Creates a store that holds the given permit, if any. If {@code race} is present, the keeper
   * extends the lease grant at that time, right after the voter's first read of the store.
   */
  RacingStore(Optional<Extension> open, Optional<MonotonicTime> race) {
    this.open = open;
    this.race = race;
  }

  Optional<Extension> content() {
    return open;
  }

  /** Returns the extension that the keeper made while the voter was handling its input. */
  Optional<Extension> raced() {
    return raced;
  }

  @Override
  public Optional<Extension> read() {
    Optional<Extension> seen = open;
    if (race.isPresent() && seen.isPresent() && extend(seen.get().terms().key(), race.get())) {
      raced = open;
    }
    race = Optional.empty();
    return seen;
  }

  @Override
  public Optional<Extension> close() {
    Optional<Extension> last = open;
    open = Optional.empty();
    return last;
  }

  @Override
  public void open(PermitTerms terms, MonotonicTime now) {
    open = Optional.of(new Extension(terms, now));
  }

  @Override
  public boolean extend(PermitKey key, MonotonicTime now) {
    boolean permitted = open.filter(last -> last.terms().key().equals(key)).isPresent();
    if (permitted) {
      open = open.map(last -> new Extension(last.terms(), now));
    }
    return permitted;
  }
}
