package dev.regent.protocol.health;

import dev.regent.protocol.text.Limit;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.util.Optional;

/**
 * The space that PostgreSQL's operating system user can use on one of a server's volumes (F1).
 *
 * @param path the first of the server's directories that is on this volume
 * @param freeInodes empty if the file system has no such limit
 * @param timeLeft the estimated time until the volume is full; empty unless the free space is
 *     shrinking
 */
public record VolumeSpace(
    String path,
    long totalBytes,
    long freeBytes,
    Optional<Long> freeInodes,
    Optional<Duration> timeLeft) {
  public VolumeSpace {
    path = MessageText.shorten(path, Limit.NAME_BYTES);
  }

  /**
   * Returns the free space below which Regent stops writes on a volume of this size. During a burst
   * of writes, they may be stopped earlier.
   */
  public static long threshold(long totalBytes) {
    return Math.min(totalBytes / 20, 2L << 30);
  }
}
