package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.util.List;

/**
 * The roles and functions that poolers use. The functions are in the maintenance database, which is
 * the database that Regent connects to for its own SQL.
 */
final class PoolerSchema {
  /**
   * The condition for roles whose password verifier a pooler may look up. It excludes superusers
   * and Regent's own roles, whose verifiers would give more access than an application has.
   */
  static final Sql POOLED_ROLE =
      Sql.of(
          "rolcanlogin AND NOT rolsuper AND NOT starts_with(rolname, 'regent_pooler')"
              + " AND rolname NOT IN ('regent', 'regent_repl', 'regent_rewind')"
              + " AND coalesce(rolvaliduntil > now(), true)"
              + " AND rolpassword LIKE 'SCRAM-SHA-256$%'");

  /**
   * The body of the function that looks up a role's password verifier. A pooler on a machine
   * outside the cluster ({@link ApplicationPooler}) logs in with a role of its own. It may look up
   * only the roles that are listed in the {@code COMMENT ON ROLE} of that role.
   */
  private static final Sql LOOKUP =
      Sql.of(
          "SELECT rolname::text, rolpassword FROM pg_authid WHERE rolname::text = $1 AND ?"
              + " AND (session_user = 'regent_pooler' OR EXISTS (SELECT FROM pg_authid m"
              + " WHERE m.rolname = session_user AND m.rolvaliduntil = 'infinity'"
              + " AND $1 IN (SELECT unnest(shobj_description(m.oid, 'pg_authid')::text[]))))",
          POOLED_ROLE);

  private static final Sql ROUTE =
      Sql.of(
          "SELECT pg_is_in_recovery(), pg_read_file(regexp_replace("
              + "current_setting('hba_file'), '[^/]+$', ?), 0, 65536, true)",
          RouteNotice.FILE);

  /**
   * The body of the function with which a machine outside the cluster accepts its invitation to run
   * a pooler. An invitation is a role with an expiry time. The function replaces the role's
   * password and removes the expiry, so it works only once.
   */
  private static final Sql ACCEPT =
      Sql.of(
          "BEGIN PERFORM FROM pg_authid WHERE rolname = session_user"
              + " AND isfinite(rolvaliduntil) FOR UPDATE;"
              + " IF NOT FOUND THEN RAISE 'this token has been used'; END IF;"
              + " EXECUTE format('ALTER ROLE %I PASSWORD %L VALID UNTIL %L',"
              + " session_user, $1, 'infinity'); END");

  private PoolerSchema() {}

  static boolean exists(SqlSession sql) throws JobFailed {
    return sql.isTrue(
        "SELECT count(*) = 6 FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace, pg_roles r"
            + " WHERE nspname = 'regent_pooler' AND prosrc IN (?, ?, ?)"
            + " AND proowner = nspowner AND pg_get_userbyid(proowner) = current_user"
            + " AND (rolname = 'regent_poolers' OR rolname = 'regent_pooler' AND rolcanlogin)"
            + " AND has_function_privilege(r.oid, p.oid, 'EXECUTE')"
            + " AND has_database_privilege(r.oid, current_database(), 'CONNECT')",
        LOOKUP.text(),
        ROUTE.text(),
        ACCEPT.text());
  }

  /**
   * Creates the roles, the schema and the functions. If another role owns objects with these names,
   * the schema is taken over and the functions are replaced.
   */
  static void create(SqlSession sql) throws JobFailed {
    for (String role : List.of(RolePasswords.POOLER_ROLE, RolePasswords.POOLER_GROUP)) {
      if (!sql.isTrue("SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = ?)", role)) {
        sql.run("CREATE ROLE ?", Sql.identifier(role));
      }
    }
    sql.run(
        "ALTER ROLE regent_pooler LOGIN PASSWORD NULL;"
            + " GRANT CONNECT ON DATABASE ? TO regent_pooler, regent_poolers;"
            + " CREATE SCHEMA IF NOT EXISTS regent_pooler;"
            + " ALTER SCHEMA regent_pooler OWNER TO CURRENT_USER;"
            + " GRANT USAGE ON SCHEMA regent_pooler TO regent_pooler, regent_poolers; ?; ?; ?",
        Sql.identifier(sql.database()),
        function(
            Sql.of("lookup(text)"),
            Sql.of("TABLE (name text, verifier text) LANGUAGE sql"),
            LOOKUP),
        function(
            Sql.of("route()"), Sql.of("TABLE (standby bool, notice text) LANGUAGE sql"), ROUTE),
        function(Sql.of("accept(text)"), Sql.of("void LANGUAGE plpgsql"), ACCEPT));
  }

  private static Sql function(Sql signature, Sql result, Sql body) {
    Sql name = Sql.of("regent_pooler.?", signature);
    return Sql.of(
        "DROP FUNCTION IF EXISTS ?; CREATE FUNCTION ? RETURNS ?"
            + " SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS ?;"
            + " REVOKE ALL ON FUNCTION ? FROM PUBLIC;"
            + " GRANT EXECUTE ON FUNCTION ? TO regent_pooler, regent_poolers",
        name,
        name,
        result,
        body.text(),
        name,
        name);
  }
}
