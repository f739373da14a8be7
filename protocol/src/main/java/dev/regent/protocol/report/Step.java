package dev.regent.protocol.report;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.text.Limit;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The progress of a long-running step on a node. It is only for display, and no decision depends on
 * it.
 *
 * @param kind the text of a {@link Kind}; a newer release may send other values
 * @param done the bytes that are done
 * @param total the estimated bytes of the whole step; 0 while that is unknown
 * @param work a counter that changes while the step's processes are active, even in phases whose
 *     progress cannot be measured in bytes
 * @param replayed the replay position of a recovery that continues with the WAL of another server
 */
public record Step(
    @Limit(bytes = Limit.CODE_BYTES) String kind,
    long done,
    long total,
    long work,
    Optional<Lsn> replayed) {

  /** The steps that this release knows. */
  public enum Kind {
    /** The replay of the node's own WAL after a start. */
    RECOVERY,
    REWIND,
    /** The replay of WAL up to the primary's present position. */
    CATCH_UP,
    /** A new copy from a server. */
    COPY,
    /** A new copy from a backup. */
    RESTORE,
    /** A restore from a backup that overwrites the node's existing data directory. */
    REPAIR,
    /** The fetch of the WAL that only the witness has. */
    FETCH;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<Kind> of(String text) {
      return Arrays.stream(values()).filter(kind -> kind.text().equals(text)).findFirst();
    }
  }

  public static Step of(Kind kind, long done, long total, long work) {
    return new Step(kind.text(), done, total, work, Optional.empty());
  }

  public boolean is(Kind known) {
    return kind.equals(known.text());
  }
}
