package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Compares what logical replication does not carry, between the live server and its copy in an
 * online upgrade ({@link CopyServer}). Each query returns a name and a description that is the same
 * in all versions.
 */
record CatalogComparison(SqlSession live, SqlSession copy) {
  static final int MAX_DIFFERENCES = 1000;
  private static final String ROLES =
      " FROM pg_authid WHERE rolname !~ '^(pg_|regent$|regent_repl$|regent_rewind$)'";
  private static final String GRANTS =
      "SELECT string_agg(DISTINCT concat_ws(' ', pg_get_userbyid(grantee),"
          + " privilege_type, is_grantable), ',') FROM aclexplode";

  /**
   * Lists the objects that belong to no database. No event trigger sees changes to them. Two
   * properties of Regent's own role are left out. One is its per-database settings for replication
   * ({@link TextSettings}), which differ on purpose between the sending and the receiving server.
   * The other is the role's comment, in which Regent stores the list of logical replication slots.
   */
  private static final String SHARED =
      """
      SELECT 'the role ' || rolname, concat_ws(' ', rolsuper, rolinherit, rolcreaterole,
        rolcreatedb, rolcanlogin, rolreplication, rolbypassrls, rolconnlimit,
        rolvaliduntil AT TIME ZONE 'UTC', rolpassword,
        CASE WHEN rolname <> session_user THEN shobj_description(oid, 'pg_authid') END) ?
      UNION ALL SELECT 'the membership of ' || rolname || ' in ' || roleid::regrole,
        concat(bool_or(admin_option),
          bool_or(coalesce((to_json(m) ->> 'inherit_option')::boolean, rolinherit)),
          bool_or(coalesce((to_json(m) ->> 'set_option')::boolean, true)))
        FROM pg_auth_members m JOIN pg_authid a ON a.oid = member
        WHERE rolname !~ '^pg_' GROUP BY rolname, roleid
      UNION ALL SELECT 'the database ' || datname, concat_ws(' ', datdba::regrole, datallowconn,
        datconnlimit, datistemplate, (SELECT spcname FROM pg_tablespace WHERE oid = dattablespace),
        shobj_description(oid, 'pg_database'), (?(coalesce(datacl, acldefault('d', datdba)))))
        FROM pg_database WHERE datname <> 'template0'
      UNION ALL SELECT 'the tablespace ' || spcname, concat_ws(' ', spcowner::regrole,
        ARRAY(SELECT unnest(spcoptions) ORDER BY 1), shobj_description(oid, 'pg_tablespace'),
        (?(coalesce(spcacl, acldefault('t', spcowner))))) FROM pg_tablespace
      UNION ALL SELECT 'the security label of ' || pg_describe_object(classoid, objoid, 0),
        provider || ' ' || label FROM pg_shseclabel
      UNION ALL SELECT concat_ws(' ', 'the settings of',
        coalesce(nullif(setrole, 0)::regrole::text, 'all roles'),
        'in ' || datname), replace(unnest(setconfig), ' ', '')
        FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase
        WHERE setrole <> session_user::text::regrole OR setdatabase = 0
      """;

  private static final String PARAMETERS =
      " UNION ALL SELECT 'the privileges on the parameter ' || parname, ("
          + GRANTS
          + "(paracl)) FROM pg_parameter_acl";

  private static final String RELATIONS =
      """
      SELECT 'the relation ' || c.oid::regclass || ' in ' || current_database(),
        concat_ws(' ', relkind, relowner::regrole,
          (SELECT string_agg(attname || ' ' || format_type(atttypid, atttypmod), ','
            ORDER BY attnum) FROM pg_attribute
            WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped),
          (SELECT min(indexrelid::regclass::text) FROM pg_index
            WHERE indrelid = c.oid AND indisclustered AND indisvalid))
      FROM pg_class c WHERE relkind IN ('r', 'p', 'm', 'S') AND relpersistence <> 't'
        AND c.oid >= 16384
      """;

  private static final String EVENT_TRIGGERS =
      """
      SELECT 'the event trigger ' || evtname || ' in ' || current_database(),
        concat_ws(' ', evtevent, evtowner::regrole, evtfoid::regproc, evtenabled, evttags,
          obj_description(oid, 'pg_event_trigger')) FROM pg_event_trigger
      """;

  /**
   * The owners of this database's permanent objects, and the roles of its policies. REASSIGN OWNED
   * and DROP OWNED work from the same list.
   */
  private static final String ROLE_REFERENCES =
      """
      FROM pg_shdepend s WHERE deptype IN ('o', 'r')
        AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
        AND NOT EXISTS (SELECT FROM pg_depend d JOIN pg_namespace n ON n.oid = d.refobjid
          WHERE (d.classid, d.objid) = (s.classid, s.objid)
            AND d.refclassid = 'pg_namespace'::regclass AND nspname ~ '^pg_temp_')
      """;

  /**
   * Lists the owner of each object and the roles of each policy. It leaves out what pg_upgrade does
   * not reproduce: the owners of extensions, of undefined operators and of implicit objects, and
   * the information schema.
   */
  private static final String OWNERS =
      "SELECT format('the %s %s in %s (%s)', type, identity, current_database(),"
          + " CASE deptype WHEN 'o' THEN 'its owner' ELSE 'its roles' END),"
          + " refobjid::regrole::text FROM (SELECT * "
          + ROLE_REFERENCES
          + """
            AND classid NOT IN ('pg_extension'::regclass, 'pg_subscription'::regclass,
              'pg_event_trigger'::regclass)
            AND NOT EXISTS (SELECT FROM pg_operator p
              WHERE (p.tableoid, p.oid) = (s.classid, s.objid) AND oprcode::oid = 0)
            AND NOT EXISTS (SELECT FROM pg_depend d WHERE s.deptype = 'o'
              AND (d.classid, d.objid, d.objsubid, d.deptype) = (s.classid, s.objid, 0, 'i'))
            OFFSET 0) kept, pg_identify_object(classid, objid, objsubid)
          WHERE identity !~ '(^| )(pg_temp|pg_toast|information_schema)'
          """;

  /**
   * Gives the copy's roles the passwords that have been set on the live server since the copy was
   * made.
   */
  void copyPasswords() throws JobFailed {
    SortedRows originals = passwords(live);
    SortedRows copies = passwords(copy);
    while (originals.hasNext() && copies.hasNext()) {
      long hash = SortedRows.nextKey(originals, copies);
      Optional<List<String>> role = originals.take(hash);
      Optional<List<String>> known = copies.take(hash);
      if (role.isPresent() && known.isPresent() && !role.equals(known)) {
        String password = role.get().getLast();
        copy.run(
            "ALTER ROLE ? PASSWORD ?",
            Sql.identifier(role.get().get(1)),
            password.isEmpty() ? Sql.of("NULL") : password);
      }
    }
    live.run("CLOSE sorted_rows");
    copy.run("CLOSE sorted_rows");
  }

  private static SortedRows passwords(SqlSession session) throws JobFailed {
    session.run(
        "DECLARE sorted_rows NO SCROLL CURSOR WITH HOLD FOR"
            + " SELECT hashnameextended(rolname, 0), rolname, rolpassword"
            + ROLES
            + " ORDER BY 1, 2");
    return new SortedRows(session);
  }

  /** Returns the objects outside the databases that differ. */
  List<String> ofSharedObjects() throws JobFailed {
    return differences(sharedObjects(live), sharedObjects(copy));
  }

  private static Sql sharedObjects(SqlSession session) throws JobFailed {
    return Sql.of(
        SHARED + "?",
        Sql.of(ROLES),
        Sql.of(GRANTS),
        Sql.of(GRANTS),
        session.isTrue("SELECT to_regclass('pg_parameter_acl') IS NULL")
            ? Sql.of("")
            : Sql.of(PARAMETERS));
  }

  /** Returns this database's objects that differ, and the tables that are not subscribed to. */
  List<String> ofLocalObjects() throws JobFailed {
    Sql objects = Sql.of(RELATIONS + " UNION ALL " + EVENT_TRIGGERS + " UNION ALL " + OWNERS);
    List<String> found = new ArrayList<>(differences(objects, objects));
    copy.rows(
            RELATIONS
                + " AND relkind = 'r' AND relpersistence = 'p' AND NOT EXISTS (SELECT FROM"
                + " pg_subscription_rel WHERE srrelid = c.oid AND srsubstate = 'r') LIMIT "
                + MAX_DIFFERENCES)
        .forEach(row -> found.add(row.getFirst()));
    return found;
  }

  /**
   * Returns a checksum of the live database's objects. During the upgrade, event triggers block
   * most schema changes, but not all: REASSIGN OWNED fires none, for example. The checksum reveals
   * such a change much more quickly than {@link #ofLocalObjects} would.
   */
  String checksumOfLocalObjects() throws JobFailed {
    return live.value(
        "SELECT sum(hashtextextended(line COLLATE \"C\", 0)) FROM (SELECT s::text "
            + ROLE_REFERENCES
            + " UNION ALL SELECT e::text FROM ("
            + EVENT_TRIGGERS
            + ") e"
            + " UNION ALL SELECT oid || ' ' || relnatts FROM pg_class WHERE relpersistence <> 't'"
            + " UNION ALL SELECT indexrelid::text FROM pg_index"
            + " WHERE indisclustered) lines (line)");
  }

  private List<String> differences(Sql onLive, Sql onCopy) throws JobFailed {
    SortedRows these = hashed(live, onLive);
    SortedRows those = hashed(copy, onCopy);
    SortedSet<String> names = new TreeSet<>();
    while (names.size() < MAX_DIFFERENCES && (these.hasNext() || those.hasNext())) {
      long hash = SortedRows.nextKey(these, those);
      Optional<List<String>> one = these.take(hash);
      Optional<List<String>> other = those.take(hash);
      if (!one.equals(other)) {
        names.add(one.or(() -> other).orElseThrow().getLast());
      }
    }
    live.run("CLOSE sorted_rows");
    copy.run("CLOSE sorted_rows");
    return List.copyOf(names);
  }

  /**
   * Returns the hash and the name of each object, sorted by hash. Quotes and {@code pg_catalog.}
   * are removed first, because the versions differ in which names they quote and qualify.
   */
  private static SortedRows hashed(SqlSession session, Sql objects) throws JobFailed {
    String spelling = "\"|pg_catalog[.]";
    session.run(
        "DECLARE sorted_rows NO SCROLL CURSOR WITH HOLD FOR SELECT DISTINCT"
            + " hashtextextended(regexp_replace(concat(name, ' ', description), ?, '', 'g')"
            + " COLLATE \"C\", 0), regexp_replace(name, ?, '', 'g')"
            + " FROM (?) objects (name, description) ORDER BY 1",
        spelling,
        spelling,
        objects);
    return new SortedRows(session);
  }
}
