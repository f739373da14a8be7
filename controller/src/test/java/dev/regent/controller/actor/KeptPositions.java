package dev.regent.controller.actor;

import dev.regent.controller.journal.AcknowledgedWalStore;
import dev.regent.protocol.wal.AcknowledgedWal;

/** A store of the acknowledged positions in memory. */
public final class KeptPositions implements AcknowledgedWalStore {
  private volatile AcknowledgedWal kept = AcknowledgedWal.NONE;

  @Override
  public AcknowledgedWal read() {
    return kept;
  }

  @Override
  public void keep(AcknowledgedWal value) {
    kept = value;
  }
}
