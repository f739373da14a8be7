package dev.regent.agent.engine.postgres.upgrade.lists;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.util.List;

/** Reads the result of a query in batches. */
public final class Cursors {
  /**
   * The number of rows per fetch. Even with rows of 4 KiB, such as long settings, a batch stays
   * below the result size limit of {@link SqlSession}.
   */
  private static final int BATCH = 500;

  private Cursors() {}

  /** Receives the rows of a query one by one. It may run other statements in the session. */
  public interface Rows<E extends Exception> {
    void accept(List<String> row) throws JobFailed, E;
  }

  /** Reads a query of any size through a cursor. After a failure, the session must be closed. */
  public static <E extends Exception> void forEachRow(
      SqlSession session, Sql query, Rows<E> consumer) throws JobFailed, E {
    session.run(
        "SET cursor_tuple_fraction = 1; DECLARE each_row NO SCROLL CURSOR WITH HOLD FOR ?", query);
    List<List<String>> batch;
    do {
      batch = session.rows("FETCH " + BATCH + " FROM each_row");
      for (List<String> row : batch) {
        consumer.accept(row);
      }
    } while (batch.size() == BATCH);
    session.run("CLOSE each_row");
  }
}
