package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Reads a session's cursor {@code sorted_rows} in batches. The rows are sorted by their first
 * column, a number that is called the key here.
 */
final class SortedRows {
  private static final int BATCH = 2000;

  /**
   * The batch size for long rows. With rows of 240 KB, a batch stays below the result size limit of
   * {@link SqlSession}.
   */
  private static final int BATCH_OF_LONG_ROWS = 16;

  private final SqlSession session;
  private final boolean hasLongRows;
  private final Deque<List<String>> batch = new ArrayDeque<>();
  private boolean isLastBatch;

  SortedRows(SqlSession session) {
    this(session, false);
  }

  SortedRows(SqlSession session, boolean hasLongRows) {
    this.session = session;
    this.hasLongRows = hasLongRows;
  }

  /** Returns the lower of the next keys. At least one of the two must have a row left. */
  static long nextKey(SortedRows one, SortedRows other) throws JobFailed {
    return Math.min(
        one.hasNext() ? one.number(0) : Long.MAX_VALUE,
        other.hasNext() ? other.number(0) : Long.MAX_VALUE);
  }

  boolean hasNext() throws JobFailed {
    if (batch.isEmpty() && !isLastBatch) {
      batch.addAll(
          hasLongRows
              ? session.rows("FETCH " + BATCH_OF_LONG_ROWS + " FROM sorted_rows")
              : session.rows("FETCH " + BATCH + " FROM sorted_rows"));
      isLastBatch = batch.size() < (hasLongRows ? BATCH_OF_LONG_ROWS : BATCH);
    }
    return !batch.isEmpty();
  }

  /** Consumes the next row if it has this key. */
  Optional<List<String>> take(long key) throws JobFailed {
    return hasNext() && number(0) == key ? Optional.of(batch.removeFirst()) : Optional.empty();
  }

  /**
   * Skips to the row that has this key and {@code second} in its second column, and returns whether
   * that row exists. The rows must be sorted by the second column too.
   */
  boolean skipTo(long key, long second) throws JobFailed {
    while (hasNext() && (number(0) < key || (number(0) == key && number(1) < second))) {
      batch.removeFirst();
    }
    return hasNext() && number(0) == key && number(1) == second;
  }

  private long number(int column) {
    return Long.parseLong(batch.getFirst().get(column));
  }
}
