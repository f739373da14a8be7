-- Prints one line for each role, grant, setting, definition and table's contents in every database.
-- Run it with psql as a superuser, on a primary or a standby. The lines are in no particular order.
-- They do not depend on the session's settings or on the major version, from PostgreSQL 12 on.
--
--   -v changing=REGEX  leaves out the contents of the tables and sequences whose whole name matches
--   -v ignored=REGEX   leaves out the databases and roles whose whole name matches
--
-- It always leaves out what a correct operation may change: Regent's own objects, the rows of
-- unlogged tables, the paths of tablespaces, and the versions and members of extensions.
\set ON_ERROR_STOP on
\set QUIET on
\pset format unaligned
\pset tuples_only on
\if :{?changing} \else \set changing '' \endif
\if :{?ignored} \else \set ignored '' \endif
\set ignored '^(' :ignored ')$'
\set own '^(pg_|regent$|regent_|information_schema$)'

SELECT $$
  SET role = none; SET statement_timeout = 0; SET search_path = pg_catalog; SET jit = off;
  SET client_encoding = 'UTF8'; SET datestyle = 'ISO, YMD'; SET intervalstyle = postgres;
  SET timezone = 'UTC'; SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C';
  SET standard_conforming_strings = on; SET quote_all_identifiers = off;
$$ AS pin_settings,
-- This lists the grants in the column acl. PostgreSQL 17 added MAINTAIN to ALL.
$$
  ARRAY(SELECT concat_ws(' ', grantee::regrole, string_agg(privilege_type, ',' ORDER BY privilege_type),
      is_grantable, grantor::regrole) COLLATE "C"
    FROM aclexplode(nullif(acl, '{}'))
    WHERE privilege_type <> 'MAINTAIN' AND grantee::regrole::text !~ '^regent_'
    GROUP BY grantee, is_grantable, grantor ORDER BY 1)
$$ AS grants \gset
:pin_settings

SELECT 'role', rolname, rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication,
    rolbypassrls, rolconnlimit, rolvaliduntil, md5(rolpassword), shobj_description(oid, 'pg_authid')
  FROM pg_authid WHERE rolname !~ :'own' AND rolname !~ :'ignored';
SELECT 'member', member::regrole, roleid::regrole, admin_option
  FROM pg_auth_members WHERE member::regrole::text !~ :'own';
SELECT 'setting', datname, setrole::regrole, unnest(setconfig)
  FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase
  WHERE setrole::regrole::text !~ :'own';
SELECT 'tablespace', spcname, spcowner::regrole, spcoptions, :grants, shobj_description(oid, 'pg_tablespace')
  FROM pg_tablespace, coalesce(spcacl, acldefault('t', spcowner)) acl;
SELECT 'database', datname, datdba::regrole, pg_encoding_to_char(encoding), datcollate, datctype,
    datistemplate, datallowconn, datconnlimit, spcname, :grants, shobj_description(d.oid, 'pg_database')
  FROM pg_database d JOIN pg_tablespace t ON t.oid = dattablespace,
    coalesce(datacl, acldefault('d', datdba)) acl
  WHERE datname <> 'template0' AND datname !~ :'ignored';

SELECT $$
  WITH schemas AS (SELECT * FROM pg_namespace WHERE nspname !~ :'own'),
    members AS (SELECT classid, objid FROM pg_depend WHERE deptype = 'e'),
    relations AS (SELECT *, oid::regclass AS name FROM pg_class
      WHERE relnamespace IN (SELECT oid FROM schemas) AND (tableoid, oid) NOT IN (TABLE members))
$$ AS with_objects,
-- PostgreSQL 16 prints fewer qualifiers in views. PostgreSQL 18 lists NOT NULL as a constraint.
$$
  :with_objects SELECT current_database(), translate(line, E'\n', ' ') FROM (
    SELECT concat_ws('|', 'schema', nspname, nspowner::regrole, :grants)
      FROM schemas, coalesce(nspacl, acldefault('n', nspowner)) acl
    UNION ALL SELECT concat_ws('|', 'extension', extname, extnamespace::regnamespace) FROM pg_extension
    UNION ALL SELECT concat_ws('|', 'relation', name, relkind, relowner::regrole, relpersistence,
        relreplident, relrowsecurity, relforcerowsecurity, relispopulated, reloptions, spcname,
        pg_get_partkeydef(r.oid), pg_get_expr(relpartbound, r.oid), :grants)
      FROM relations r LEFT JOIN pg_tablespace t ON t.oid = reltablespace,
        coalesce(relacl, acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner)) acl
    UNION ALL SELECT concat_ws('|', 'parent', name, inhparent::regclass)
      FROM relations r JOIN pg_inherits ON inhrelid = r.oid
    UNION ALL SELECT concat_ws('|', 'column', name, rank() OVER (PARTITION BY r.oid ORDER BY attnum),
        attname, format_type(atttypid, atttypmod), collname, attnotnull, attidentity, attgenerated,
        pg_get_expr(adbin, adrelid), :grants)
      FROM relations r JOIN pg_attribute ON attrelid = r.oid
        LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
        LEFT JOIN pg_collation c ON c.oid = attcollation, coalesce(attacl) acl
      WHERE attnum > 0 AND NOT attisdropped AND relkind NOT IN ('i', 'I', 'S')
    UNION ALL SELECT concat_ws('|', 'index', pg_get_indexdef(indexrelid), indisvalid, indisclustered)
      FROM relations r JOIN pg_index ON indrelid = r.oid
    UNION ALL SELECT concat_ws('|', 'constraint', conrelid::regclass, contypid::regtype, conname,
        pg_get_constraintdef(oid))
      FROM pg_constraint
      WHERE connamespace IN (SELECT oid FROM schemas) AND contype <> 'n' AND conparentid = 0
    UNION ALL SELECT concat_ws('|', 'rule', name, regexp_replace(pg_get_ruledef(w.oid), '[a-z_]\w*\.', '', 'g'))
      FROM relations r JOIN pg_rewrite w ON ev_class = r.oid
    UNION ALL SELECT concat_ws('|', 'trigger', pg_get_triggerdef(t.oid), tgenabled)
      FROM relations r JOIN pg_trigger t ON tgrelid = r.oid WHERE NOT tgisinternal
    UNION ALL SELECT concat_ws('|', 'event trigger', evtname, evtevent, evtfoid::regproc, evtenabled)
      FROM pg_event_trigger WHERE evtname !~ :'own'
    UNION ALL SELECT concat_ws('|', 'policy', p) FROM pg_policies p
    UNION ALL SELECT concat_ws('|', 'publication', pubname, schemaname, tablename)
      FROM pg_publication_tables WHERE pubname !~ :'own' AND schemaname !~ :'own'
    UNION ALL SELECT concat_ws('|', 'sequence', name, seqstart, seqincrement, seqmin, seqmax, seqcache, seqcycle)
      FROM relations r JOIN pg_sequence ON seqrelid = r.oid
    UNION ALL SELECT concat_ws('|', 'function', oid::regprocedure, prorettype::regtype, proowner::regrole,
        provolatile, prosecdef, proisstrict, proconfig, prosrc, :grants)
      FROM pg_proc, coalesce(proacl, acldefault('f', proowner)) acl
      WHERE pronamespace IN (SELECT oid FROM schemas) AND (tableoid, oid) NOT IN (TABLE members)
    UNION ALL SELECT concat_ws('|', 'type', oid::regtype, typowner::regrole, typnotnull, typdefault,
        format_type(typbasetype, typtypmod), :grants,
        ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder))
      FROM pg_type t, coalesce(typacl, acldefault('T', typowner)) acl
      WHERE typnamespace IN (SELECT oid FROM schemas) AND typtype IN ('d', 'e', 'r')
    UNION ALL SELECT concat_ws('|', 'default grants', defaclrole::regrole, defaclnamespace::regnamespace,
        defaclobjtype, :grants)
      FROM pg_default_acl, coalesce(defaclacl) acl
    UNION ALL SELECT concat_ws('|', 'comment', o.identity, description)
      FROM pg_description, pg_identify_object(classoid, objoid, objsubid) o
      WHERE objoid >= 16384 AND o.schema !~ :'own' AND (classoid, objoid) NOT IN (TABLE members)
    UNION ALL SELECT concat_ws('|', 'large object', oid, lomowner::regrole, md5(lo_get(oid)), :grants)
      FROM pg_largeobject_metadata, coalesce(lomacl, acldefault('L', lomowner)) acl
  ) lines (line);

  :with_objects SELECT format('SELECT current_database(), ''contents'', %L, %s FROM ONLY %1$s t', name,
      CASE relkind WHEN 'S' THEN 'last_value, is_called'
        ELSE 'count(*), sum((''x'' || md5(ROW(t.*)::text))::bit(64)::bigint)' END)
    FROM relations
    WHERE relkind IN ('r', 'm', 'S') AND relpersistence = 'p' AND relispopulated
      AND relname !~ ('^(' || :'changing' || ')$') \gexec \\
$$ AS describe_database \gset

-- psql has no loops, but it runs the commands that a variable contains.
SELECT string_agg(format('\connect -reuse-previous=on ''dbname=%s'' \\ :pin_settings :describe_database',
    regexp_replace(datname, '([ ''\\])', '\\\\\\\1', 'g')), ' ') AS describe_all
  FROM pg_database WHERE datallowconn AND datname !~ :'ignored' \gset
:describe_all
