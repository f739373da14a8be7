package dev.regent.protocol.backup;

import dev.regent.protocol.text.Limit;
import java.time.Instant;
import java.util.Optional;

/**
 * A period that begins with a backup and has unbroken WAL, so that any moment can be restored.
 *
 * @param until when its last WAL segment was archived, or the one before if the period has ended
 * @param missing the segment whose absence ends it; empty if it reaches the end of the archive
 */
public record RestorablePeriod(
    Instant from, Instant until, @Limit(bytes = Limit.CODE_BYTES) Optional<String> missing) {}
