package dev.regent.controller.actor;

import dev.regent.controller.journal.HighWaterMarkStore;
import dev.regent.protocol.journal.HighWaterMark;
import java.util.Optional;

/** A high-water mark store in memory. */
public final class KeptMark implements HighWaterMarkStore {
  private volatile Optional<HighWaterMark> mark = Optional.empty();

  @Override
  public Optional<HighWaterMark> read() {
    return mark;
  }

  @Override
  public void keep(HighWaterMark next) {
    mark = Optional.of(next);
  }
}
