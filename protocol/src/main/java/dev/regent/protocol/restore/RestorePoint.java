package dev.regent.protocol.restore;

import dev.regent.protocol.WalPosition;
import java.time.Instant;
import java.util.Optional;

/**
 * Where a restored copy has stopped.
 *
 * @param position the end of the last WAL record that it replayed
 * @param lastCommit when the last transaction that it replayed committed, if it replayed any
 * @param backup the label of the backup that it was made from
 */
public record RestorePoint(WalPosition position, Optional<Instant> lastCommit, String backup) {}
