package dev.regent.protocol.restore;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.Limit;
import java.time.Instant;

/** What the restoring node reports when it has done the work of a stage of a {@link Restore}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "progress")
@JsonSubTypes({
  @JsonSubTypes.Type(value = RestoreProgress.Paused.class, name = "paused"),
  @JsonSubTypes.Type(value = RestoreProgress.Prepared.class, name = "prepared"),
  @JsonSubTypes.Type(value = RestoreProgress.Failed.class, name = "failed")
})
public sealed interface RestoreProgress {

  /**
   * The copy, which is the server that was restored from the backup, has paused its recovery at the
   * target.
   *
   * @param archived the highest timeline in the WAL archive. A later promotion must use a higher
   *     one, so that timelines stay unique (S5).
   */
  record Paused(RestorePoint point, int port, TimelineId archived) implements RestoreProgress {}

  /**
   * The copy has ended its recovery on the new timeline that the ledger reserved for it, and has
   * shut down cleanly.
   */
  record Prepared(Instant at) implements RestoreProgress {}

  /** The work cannot be done. */
  record Failed(@Limit(bytes = Limit.MESSAGE_BYTES) String why) implements RestoreProgress {}
}
