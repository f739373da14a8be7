package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the {@link ArchiveGate} for a standby that needs older WAL than its primary has (A3).
 *
 * <p>The standby gets only segments of the primary's history that the primary has finished
 * archiving. Another server may have archived a timeline under a number that the cluster uses too,
 * so the archive's history file of each timeline must also agree with the primary.
 */
public record ArchiveSupply(ServerContext server, SqlSession primary, TimelineHistory history) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveSupply.class);

  private static final String FIRST_UNARCHIVED =
      "SELECT least(min(substr(name, 9, 16) COLLATE \"C\"),"
          + " substr(pg_walfile_name(pg_current_wal_lsn()), 9))"
          + " FROM pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}[.]ready$'";

  /**
   * Opens the gate for the WAL from a position on, and returns whether there is a {@code
   * restore_command} that may supply any of it.
   */
  public boolean open(Lsn from) throws JobFailed, IOException {
    Optional<RestoreCommand> command = RestoreCommand.of(server);
    if (command.isEmpty()) {
      return false;
    }
    List<ArchiveGate.Range> ranges = usable(command.get(), from);
    if (ranges.isEmpty() || ranges.getFirst().first() != place(from)) {
      return false;
    }
    LOG.info("The standby reads the WAL from {} on from the archive", from);
    new ArchiveGate(server).open(command.get(), ranges);
    return true;
  }

  /** Returns whether the archive delivers the segment with this position now. */
  public boolean delivers(Lsn position) throws JobFailed, IOException {
    Optional<RestoreCommand> command = RestoreCommand.of(server);
    List<ArchiveGate.Range> ranges = command.isPresent() ? archived(position) : List.of();
    return !ranges.isEmpty()
        && command.get().delivers(wal().segmentName(ranges.getFirst().timeline(), position));
  }

  private List<ArchiveGate.Range> usable(RestoreCommand command, Lsn from)
      throws JobFailed, IOException {
    List<ArchiveGate.Range> usable = new ArrayList<>();
    for (ArchiveGate.Range range : archived(from)) {
      if (command.contradicts(history, range.timeline())) {
        LOG.warn(
            "The standby does not read timeline {} from the archive, because another server has"
                + " archived a timeline with that number",
            range.timeline());
      } else {
        usable.add(range);
      }
    }
    return usable;
  }

  /** A segment that contains a fork belongs to the newer timeline, from which recovery reads it. */
  private List<ArchiveGate.Range> archived(Lsn from) throws JobFailed {
    long limit = ArchiveGate.place(primary.value(FIRST_UNARCHIVED));
    List<ArchiveGate.Range> ranges = new ArrayList<>();
    long first = place(from);
    for (WalPosition fork : history.lineage()) {
      long next = place(fork.lsn());
      ranges.add(new ArchiveGate.Range(fork.timeline(), first, Math.min(next, limit)));
      first = Math.max(first, next);
    }
    ranges.add(new ArchiveGate.Range(history.timeline(), first, limit));
    return ranges.stream().filter(range -> range.first() < range.end()).toList();
  }

  private long place(Lsn position) throws JobFailed {
    return ArchiveGate.place(wal().segmentName(TimelineId.NONE, position));
  }

  private WalFiles wal() throws JobFailed {
    return new WalFiles(server.layout().wal(), FlushPosition.segmentBytes(primary));
  }
}
