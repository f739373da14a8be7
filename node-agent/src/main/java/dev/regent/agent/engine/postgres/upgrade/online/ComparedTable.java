package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.util.List;

/**
 * A table or materialized view whose rows {@link ContentComparison} compares between the live
 * server and the copy of an online upgrade. The relation, the columns and the key are SQL text.
 * They are kept as hexadecimal bytes, because the names in them are in the database's encoding and
 * need not be valid UTF-8.
 *
 * @param name the name for messages
 * @param relation the quoted name
 * @param columns one expression for each column, whose values are compared
 * @param key the columns of the primary key or replica identity, or empty
 * @param plannedAs the OID of the table's owner if queries must be planned with the owner's rights,
 *     or else empty. That is necessary if the planner can run the owner's functions, as it can for
 *     an expression index.
 */
record ComparedTable(
    String name, boolean isView, String relation, String columns, String key, String plannedAs) {

  /**
   * Declares a cursor that lists the tables to compare. A bytea column is hashed, because it can be
   * too large to print. A "char" column is converted to an integer, because PostgreSQL 15 changed
   * how it is printed.
   */
  private static final String LIST =
      """
      SET LOCAL quote_all_identifiers = on;
      DECLARE sorted_rows NO SCROLL CURSOR WITH HOLD FOR
      SELECT 0, nspname || '.' || relname, relkind = 'm',
        encode(textsend(c.oid::regclass::text), 'hex'),
        (SELECT encode(textsend(string_agg(format(CASE atttypid
              WHEN 'bytea'::regtype THEN 'sha256(%I)' WHEN '"char"'::regtype THEN 'int4(%I)'
              ELSE '%I' END, attname), ',' ORDER BY attnum)), 'hex')
          FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped),
        (SELECT encode(textsend(string_agg(quote_ident(attname), ',' ORDER BY attnum)), 'hex')
          FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
          WHERE indrelid = c.oid AND (indisprimary OR indisreplident)
            AND atttypid <> '"char"'::regtype),
        CASE WHEN EXISTS (SELECT FROM pg_statistic_ext WHERE stxrelid = c.oid)
          OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid
            AND (indexprs IS NOT NULL OR indpred IS NOT NULL)) THEN relowner END
      FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind IN ('r', 'm') AND relpersistence = 'p' AND relispopulated AND c.oid >= 16384
        AND nspname NOT IN ('regent_upgrade', 'information_schema')
      ORDER BY nspname, relname
      """;

  /** Lists the tables of the session's database, for {@link #next}. */
  static SortedRows list(SqlSession session) throws JobFailed {
    session.run("BEGIN; " + LIST + "; COMMIT");
    // The rows can be long, because each lists up to 1,600 columns.
    return new SortedRows(session, /* hasLongRows= */ true);
  }

  static ComparedTable next(SortedRows list) throws JobFailed {
    List<String> row = list.take(0).orElseThrow();
    return new ComparedTable(
        row.get(1), row.get(2).equals("t"), row.get(3), row.get(4), row.get(5), row.get(6));
  }

  /**
   * Returns an expression for the text of a statement. In the template, {@code %1$s} stands for the
   * table, {@code %2$s} for its columns, and {@code %3$s} for its key, or else all columns.
   */
  Sql statement(Sql template) {
    return Sql.of(
        "format(?, ?, ?, ?)",
        template.text(),
        decoded(relation),
        decoded(columns),
        decoded(key.isEmpty() ? columns : key));
  }

  private static Sql decoded(String hex) {
    return Sql.of("convert_from(decode(?, 'hex'), getdatabaseencoding())", hex);
  }
}
