package dev.regent.agent.engine.postgres.upgrade.lists;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the first few of any number of names for a message, and counts the rest. */
public final class FewNames {
  private static final int KEPT = 5;

  private final List<String> first = new ArrayList<>();
  private long others;

  /** Lists the first column of a query in alphabetical order, unless the query has no rows. */
  public static Optional<String> of(SqlSession session, Sql query) throws JobFailed {
    FewNames names = new FewNames();
    Cursors.forEachRow(
        session,
        Sql.of("SELECT DISTINCT name::text COLLATE \"C\" FROM (?) found (name) ORDER BY 1", query),
        row -> names.add(row.getFirst()));
    return names.text();
  }

  public void add(String name) {
    if (first.size() < KEPT) {
      first.add(Quote.forMessage(name));
    } else {
      others++;
    }
  }

  /** Returns a text such as "a, b, c, d, e, and 1995 more", unless there is no name. */
  public Optional<String> text() {
    return first.isEmpty()
        ? Optional.empty()
        : Optional.of(String.join(", ", first) + (others > 0 ? ", and " + others + " more" : ""));
  }
}
