package dev.regent.agent.postgres.upgrade.online;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.sql.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares what logical replication does not carry, between the live server and its copy. Each
 * query returns a name and a description that is the same in all versions.
 */
record CatalogComparison(SqlSession live, SqlSession copy) {
  private static final String ROLES =
      " FROM pg_authid WHERE rolname !~ '^(pg_|regent$|regent_repl$|regent_rewind$)'";

  /** The objects that belong to no database. No event trigger sees a change of these. */
  private static final String SHARED =
      "SELECT 'the role ' || rolname, concat_ws(' ', rolsuper, rolinherit, rolcreaterole,"
          + " rolcreatedb, rolcanlogin, rolreplication, rolbypassrls, rolconnlimit,"
          + " rolvaliduntil AT TIME ZONE 'UTC', rolpassword)"
          + ROLES
          + " UNION ALL SELECT 'the membership of ' || member::regrole || ' in ' ||"
          + " roleid::regrole, bool_or(admin_option)::text FROM pg_auth_members WHERE"
          + " member::regrole::text !~ '^pg_' GROUP BY member, roleid UNION ALL SELECT 'the"
          + " database ' || datname, concat_ws(' ', datdba::regrole, datallowconn, datconnlimit,"
          + " (SELECT string_agg(DISTINCT grantee::regrole || privilege_type, ' ') FROM"
          + " aclexplode(coalesce(datacl, acldefault('d', datdba))))) FROM pg_database WHERE"
          + " datname <> 'template0' UNION ALL SELECT 'the tablespace ' || spcname, '' FROM"
          + " pg_tablespace UNION ALL SELECT concat_ws(' ', 'the settings of', nullif(setrole,"
          + " 0)::regrole, 'in ' || datname), (SELECT string_agg(DISTINCT translate(one, '\" ',"
          + " ''), ' ') FROM unnest(setconfig) one) FROM pg_db_role_setting LEFT JOIN pg_database d"
          + " ON d.oid = setdatabase";

  /**
   * The tables of one database, for changes that get past the event triggers, as REASSIGN OWNED
   * does.
   */
  private static final String RELATIONS =
      "SELECT 'the relation ' || c.oid::regclass || ' in ' || current_database(), relkind::text ||"
          + " relowner::regrole::text || (SELECT coalesce(string_agg(attname || ' ' ||"
          + " format_type(atttypid, atttypmod), ',' ORDER BY attnum), '') FROM pg_attribute WHERE"
          + " attrelid = c.oid AND attnum > 0 AND NOT attisdropped) FROM pg_class c WHERE relkind"
          + " IN ('r', 'p', 'm', 'S') AND relpersistence = 'p' AND c.oid >= 16384";

  /** Gives the copy's roles the passwords that have been set on the live server since. */
  void copyPasswords() throws JobFailed {
    Map<String, String> known = byName(copy.rows("SELECT rolname, rolpassword" + ROLES));
    for (var role : byName(live.rows("SELECT rolname, rolpassword" + ROLES)).entrySet()) {
      if (!known.getOrDefault(role.getKey(), role.getValue()).equals(role.getValue())) {
        copy.run(
            "ALTER ROLE ? PASSWORD ?",
            Sql.identifier(role.getKey()),
            role.getValue().isEmpty() ? Sql.of("NULL") : role.getValue());
      }
    }
  }

  /** Returns the roles, databases, tablespaces and settings of roles that differ. */
  List<String> ofSharedObjects() throws JobFailed {
    return differences(live.rows(SHARED), copy.rows(SHARED));
  }

  /** Returns the relations that differ, and the tables that the copy does not subscribe to. */
  List<String> ofRelations() throws JobFailed {
    List<String> found = new ArrayList<>(differences(live.rows(RELATIONS), copy.rows(RELATIONS)));
    copy.rows(
            RELATIONS
                + " AND relkind = 'r' AND c.oid NOT IN"
                + " (SELECT srrelid FROM pg_subscription_rel WHERE srsubstate = 'r')")
        .forEach(row -> found.add(row.getFirst()));
    return found;
  }

  private static List<String> differences(List<List<String>> these, List<List<String>> those) {
    Map<String, String> one = byName(these);
    Map<String, String> other = byName(those);
    return Stream.concat(one.keySet().stream(), other.keySet().stream())
        .distinct()
        .filter(name -> !Objects.equals(one.get(name), other.get(name)))
        .sorted()
        .toList();
  }

  private static Map<String, String> byName(List<List<String>> rows) {
    return rows.stream().collect(Collectors.toMap(List::getFirst, List::getLast, String::concat));
  }
}
