package dev.regent.config.settings.local;

import java.util.Optional;

/**
 * How another node sends a base backup to this one.
 *
 * @param maxMegabytes the maximum rate at which the source may read, in megabytes per second
 */
public record CopyTransfer(Compression compression, Optional<Integer> maxMegabytes) {
  /** Neither compressed nor limited. */
  public static final CopyTransfer PLAIN = new CopyTransfer(Compression.NONE, Optional.empty());

  /** The methods with which PostgreSQL compresses a base backup on the source. */
  public enum Compression {
    NONE,
    GZIP,
    LZ4,
    ZSTD
  }
}
