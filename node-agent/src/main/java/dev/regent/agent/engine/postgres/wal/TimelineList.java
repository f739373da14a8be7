package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lists that say how a timeline began, from which a node learns whether it may give up the WAL
 * that this timeline has left behind (A2).
 *
 * <p>Each list is a file in the data directory, so base backups and rewinds carry it to other
 * nodes. No timeline number is used twice (S5), so an entry is true on every node.
 */
public enum TimelineList {
  /**
   * The timelines that a primary began at the end of its own previous timeline. That happens when a
   * primary is restarted, because Regent starts every server in recovery and then promotes it.
   */
  CONTINUED(".regent_continued_timelines"),

  /** The timelines that began with an operator's consent to a loss of acknowledged commits. */
  LOSS_ACCEPTED(".regent_accepted_timelines");

  private static final Logger LOG = LoggerFactory.getLogger(TimelineList.class);
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");
  private static final int MAX_ENTRIES = 10_000;

  private final String file;

  TimelineList(String file) {
    this.file = file;
  }

  /** Reads the list of the session's server. */
  public Set<TimelineId> of(SqlSession session) throws JobFailed {
    return parse(session.value("SELECT pg_read_file(?, 0, 1000000, true)", file));
  }

  public SortedSet<TimelineId> of(Layout layout) throws IOException {
    return parse(layout.files().read(layout.data().resolve(file)).orElse(""));
  }

  /** Adds timelines durably. A failure is only logged, because it must not keep a server down. */
  public void add(Layout layout, Set<TimelineId> timelines) {
    if (timelines.isEmpty()) {
      return;
    }
    Path path = layout.data().resolve(file);
    try {
      SortedSet<TimelineId> all = of(layout);
      all.addAll(timelines);
      layout.files().writeIfDifferent(path, text(all));
    } catch (IOException failed) {
      LOG.warn(
          "Could not write {}, so a standby may misjudge WAL that the primary lacks: {}",
          path,
          Failure.describe(failed));
    }
  }

  private static SortedSet<TimelineId> parse(String text) {
    return text.lines()
        .filter(NUMBER.asMatchPredicate())
        .map(line -> new TimelineId(Integer.parseInt(line)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static String text(SortedSet<TimelineId> timelines) {
    return timelines.stream()
        .skip(Math.max(0, timelines.size() - MAX_ENTRIES))
        .map(timeline -> timeline + "\n")
        .collect(Collectors.joining());
  }
}
