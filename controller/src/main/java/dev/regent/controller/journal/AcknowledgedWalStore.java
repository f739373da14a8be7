package dev.regent.controller.journal;

import dev.regent.protocol.wal.AcknowledgedWal;
import java.time.Duration;

/** Stores how far a voter knows the acknowledged WAL to reach (A1). */
public interface AcknowledgedWalStore {
  /** The shortest time between two writes. */
  Duration INTERVAL = Duration.ofSeconds(1);

  /** Returns the value that was kept last, as far as it has survived. */
  AcknowledgedWal read();

  /** Stores a changed value durably within {@link #INTERVAL}. The caller does not wait for that. */
  void keep(AcknowledgedWal value);
}
