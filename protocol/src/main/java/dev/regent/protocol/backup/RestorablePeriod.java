package dev.regent.protocol.backup;

import dev.regent.protocol.text.Limit;
import java.time.Instant;
import java.util.Optional;

/**
 * A period that begins with a backup and has no gap in its WAL, so that any moment in it can be
 * restored.
 *
 * @param until when the period's last WAL segment was archived. If the period can no longer grow,
 *     this is instead the time at which the segment before the last was archived, because recovery
 *     stops at a target time only if it finds a later commit.
 * @param missing the missing segment that ends the period; empty if the period reaches the end of
 *     the archive
 */
public record RestorablePeriod(
    Instant from, Instant until, @Limit(bytes = Limit.CODE_BYTES) Optional<String> missing) {}
