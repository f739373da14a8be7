package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.lists.Cursors;
import dev.regent.agent.engine.postgres.upgrade.lists.FewNames;
import dev.regent.agent.engine.sql.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Examines the functions that PostgreSQL calls by itself, because an index, a constraint, a
 * generated column, a partition key or extended statistics use them. None of them is run here.
 */
public record FunctionChecks(ServerContext server) {
  /**
   * Lists the user-defined functions that an index, a constraint, a generated column, a partition
   * key or extended statistics use. For each function, it says whether merely restoring the schema
   * makes PostgreSQL plan a call of it.
   */
  private static final String USED =
      """
      SELECT DISTINCT coalesce(oprcode::oid, refobjid),
        classid IN ('pg_class'::regclass, 'pg_attrdef'::regclass)
      FROM pg_depend LEFT JOIN pg_operator o ON (o.tableoid, o.oid) = (refclassid, refobjid)
        LEFT JOIN pg_attrdef a ON (a.tableoid, a.oid) = (classid, objid)
        LEFT JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
      WHERE refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass) AND refobjid >= 16384
        AND (attgenerated <> '' OR classid IN
          ('pg_class'::regclass, 'pg_constraint'::regclass, 'pg_statistic_ext'::regclass))
      """;

  /**
   * Lists the functions and domain constraints of non-superusers that a restore of the schema can
   * run. A restore evaluates immutable functions with constant arguments. It also checks a domain's
   * constraints for each literal of an array or a row that contains the domain.
   */
  private static final String OF_ORDINARY_ROLES =
      """
      SELECT p.oid::regprocedure::text FROM (?) used (oid) JOIN pg_proc p USING (oid)
        JOIN pg_roles r ON r.oid = proowner WHERE NOT rolsuper
      UNION ALL SELECT 'the constraints of the domain ' || t.oid::regtype FROM pg_constraint
        JOIN pg_type t ON t.oid = contypid JOIN pg_roles r ON r.oid = typowner
        WHERE NOT rolsuper AND EXISTS (SELECT FROM regexp_matches(conbin, 'funcid ([0-9]+)', 'g') id
          JOIN pg_proc p ON p.oid = id[1]::oid WHERE provolatile <> 'i')
      """;

  private static final String COMMENTS_AND_STRINGS = "--[^\\n]*|/[*]([^*]|[*]+[^*/])*[*]+/|'[^']*'";
  private static final String NAME = "(\"[^\"]+\"|[[:alpha:]_][\\w$]*)";

  /**
   * Matches a name in a function's body. The groups are a preceding {@code ::}, FROM or JOIN, the
   * schema, the name, and the opening parenthesis of a call.
   */
  private static final String REFERENCE =
      "(?:(::|\\m(?:from|join)\\M)\\s*)?(?:" + NAME + "\\s*[.]\\s*)?" + NAME + "\\s*([(])?";

  /**
   * Lists the names in a function's body, as the catalogs spell them. This is a subquery of {@link
   * #UNQUALIFIED}, which supplies the function as the row {@code p}.
   */
  private static final String NAMES =
      """
      SELECT lower(m[1]) AS marker, m[4] IS NOT NULL AS is_call,
        CASE WHEN m[2] ~ '^"' THEN btrim(m[2], '"') ELSE lower(m[2]) END::name AS schema,
        CASE WHEN m[3] ~ '^"' THEN btrim(m[3], '"') ELSE lower(m[3]) END::name AS name
      FROM regexp_matches(regexp_replace(p.prosrc, ?, ' ', 'g'), ?, 'gi') m
      """;

  /**
   * Lists the functions that depend on search_path, because their bodies name an object without its
   * schema, and that object exists only outside pg_catalog. The search starts at the functions of
   * {@link #USED} and follows their calls, but stops at any function that sets its own search_path.
   * The last parameter selects either the functions that the planner would inline while the schema
   * is restored (true), or all others (false).
   */
  private static final String UNQUALIFIED =
      """
      WITH RECURSIVE exposed AS NOT MATERIALIZED (
        SELECT p.oid, prosrc, lanname = 'sql' AND NOT prosecdef AND proconfig IS NULL AS inlines
        FROM pg_proc p JOIN pg_language l ON l.oid = prolang
        WHERE p.oid >= 16384 AND lanname IN ('sql', 'plpgsql')
          AND NOT EXISTS (SELECT FROM unnest(proconfig) one WHERE one ~ '^search_path=')),
      reached (oid, is_planned) AS (?
        UNION SELECT callee, is_planned AND inlines FROM reached JOIN exposed p USING (oid),
          LATERAL (SELECT c.oid FROM (?) names JOIN pg_proc c ON proname = name
              JOIN pg_namespace n ON n.oid = pronamespace WHERE is_call AND nspname = schema
            UNION ALL SELECT refobjid FROM pg_depend WHERE objid = p.oid
              AND classid = 'pg_proc'::regclass AND refclassid = classid) calls (callee))
      SELECT format('%s (uses %s)', oid::regprocedure, min(name::text))
      FROM reached JOIN exposed p USING (oid), LATERAL (?) names
      WHERE schema IS NULL AND (SELECT bool_and(place <> 'pg_catalog'::regnamespace) FROM (
        SELECT pronamespace FROM pg_proc WHERE proname = name AND is_call
        UNION ALL SELECT typnamespace FROM pg_type WHERE typname = name AND marker = '::'
        UNION ALL SELECT relnamespace FROM pg_class WHERE relname = name AND NOT is_call
          AND marker <> '::') places (place))
      GROUP BY oid HAVING bool_or(is_planned AND inlines) = ?
      """;

  /**
   * Returns the functions on which pg_upgrade would fail, because it restores the schema with an
   * empty search_path.
   */
  List<String> obstacles() throws JobFailed {
    return unqualified(true, "pg_upgrade would fail");
  }

  /**
   * Returns the functions that pg_upgrade accepts, but that would fail in a logical replication
   * apply worker, because its search_path is empty.
   */
  public List<String> obstaclesToReplication() throws JobFailed {
    return unqualified(false, "the copy could not apply changes to their tables");
  }

  List<String> notes() throws JobFailed {
    List<String> notes = new ArrayList<>();
    named(Sql.of(OF_ORDINARY_ROLES, Sql.of(USED)))
        .ifPresent(names ->
            notes.add(
                "pg_upgrade can run this code of ordinary roles with a superuser's"
                    + " rights, so review it before the upgrade: "
                    + names));
    notes.addAll(unqualified(false, "pg_upgrade, ANALYZE and REINDEX may fail on their tables"));
    return notes;
  }

  private List<String> unqualified(boolean isInlined, String consequence) throws JobFailed {
    Sql names = Sql.of(NAMES, COMMENTS_AND_STRINGS, REFERENCE);
    return named(Sql.of(UNQUALIFIED, Sql.of(USED), names, names, isInlined)).stream()
        .map(found ->
            ("functions in indexes, constraints or generated columns depend on"
                    + " search_path, so %s: %s; run ALTER FUNCTION ... SET search_path for each")
                .formatted(consequence, found))
        .toList();
  }

  private Optional<String> named(Sql query) throws JobFailed {
    FewNames names = new FewNames();
    Databases databases = new Databases(server);
    for (String database : databases.names()) {
      try (SqlSession session = databases.open(database)) {
        Cursors.forEachRow(
            session,
            Sql.of("? ORDER BY 1", query),
            row -> names.add(row.getFirst() + " in " + database));
      }
    }
    return names.text();
  }
}
