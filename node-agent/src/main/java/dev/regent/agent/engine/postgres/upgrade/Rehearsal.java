package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Upgrades a copy of the schema in the same way as the real cluster, and measures the time.
 *
 * @param next an empty cluster of the new version
 */
record Rehearsal(Workspace space, ScratchCluster next, ClusterTraits traits) {
  private static final Duration LIMIT = Duration.ofHours(12);
  private static final long MAX_LARGE_OBJECTS = 1_000_000;
  private static final int FIRST_WITH_PARSED_BODIES = 14;

  /**
   * The time allowed for the steps that are not rehearsed: the stop, the ledger's entries, the
   * transfer, the start and the promotion.
   */
  private static final Duration RESTART = Duration.ofSeconds(3);

  /**
   * An event trigger that keeps users' code from running during the rehearsal. Restoring a schema
   * evaluates immutable functions and domain constraints, with a superuser's rights. As soon as
   * such a function or constraint is created, the trigger replaces its code with code that does
   * nothing. It does the same for event trigger functions, but leaves C functions and the objects
   * of extensions alone. The restore could reach any other function only through the replaced code,
   * so the other functions keep their bodies for pg_upgrade to check.
   */
  private static final String EMPTYING_TRIGGER =
      """
      CREATE SCHEMA regent_rehearsal;
      CREATE DOMAIN regent_rehearsal.anything AS int CHECK (true);
      CREATE FUNCTION regent_rehearsal.empty_code() RETURNS event_trigger
      LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
      DECLARE
        made record;
      BEGIN
        FOR made IN SELECT * FROM pg_event_trigger_ddl_commands() WHERE NOT in_extension LOOP
          IF made.classid = 'pg_proc'::regclass THEN
            UPDATE pg_proc SET prolang = (SELECT oid FROM pg_language WHERE lanname = 'plpgsql'),
              prosrc = CASE WHEN proretset OR proargmodes && '{o,b}'
                  OR prorettype IN ('void'::regtype, 'event_trigger'::regtype)
                THEN 'BEGIN END' ELSE 'BEGIN RETURN NULL; END' END ?
            WHERE oid = made.objid AND (provolatile = 'i' OR prorettype = 'event_trigger'::regtype)
              AND prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal'));
          END IF;
          UPDATE pg_constraint SET conbin = (SELECT conbin FROM pg_constraint
              WHERE contypid = 'regent_rehearsal.anything'::regtype ORDER BY oid LIMIT 1)
            WHERE contypid = made.objid AND contype = 'c';
        END LOOP;
      END $$;
      CREATE EVENT TRIGGER regent_rehearsal ON ddl_command_end
        WHEN TAG IN ('CREATE FUNCTION', 'CREATE DOMAIN', 'ALTER DOMAIN')
        EXECUTE FUNCTION regent_rehearsal.empty_code();
      ALTER EVENT TRIGGER regent_rehearsal ENABLE ALWAYS
      """;

  /** Returns the expected write pause, and adds to the notes what makes it uncertain. */
  Duration run(List<String> notes) throws JobFailed, IOException {
    ServerContext server = space.server();
    int from = Versions.of(server.layout());
    ScratchCluster schema =
        new ScratchCluster(space, space.schema(), server.settings().binDirectory(), from);
    schema.create(traits);
    schema.control("start");
    keepUsersCodeOut(schema);
    copySchema(schema, notes);
    schema.control("stop");
    NewDirectory.sync(server, List.of(space.root()));

    long start = server.waits().now();
    Conversion conversion = new Conversion(next, from, traits);
    Relations relations = new Relations(space, "old");
    ControlFile control = conversion.copyCatalogs(schema.directory(), relations);
    conversion.upgrade();
    conversion.pack(control, relations);
    NewDirectory.unpack(
        space, Manifest.read(server.files(), space.bundle()), space.root().resolve("unpacked"));
    NewDirectory.sync(server, List.of(space.root()));
    return Duration.ofNanos(server.waits().now() - start).plus(RESTART);
  }

  /**
   * Installs {@link #EMPTYING_TRIGGER} in the initial databases. The databases that the dump
   * creates inherit it from template0.
   */
  private void keepUsersCodeOut(ScratchCluster schema) throws JobFailed, IOException {
    String trigger =
        Sql.of(
                EMPTYING_TRIGGER,
                schema.major() >= FIRST_WITH_PARSED_BODIES
                    ? Sql.of(", prosqlbody = NULL")
                    : Sql.of(""))
            .text();
    List<String> arguments = new ArrayList<>(List.of("--set=ON_ERROR_STOP=1"));
    arguments.add("--command=ALTER DATABASE template0 ALLOW_CONNECTIONS true");
    for (String database : List.of("template0", "template1", "postgres")) {
      arguments.addAll(List.of("--command=\\connect " + database, "--command=" + trigger));
    }
    arguments.add("--command=ALTER DATABASE template0 ALLOW_CONNECTIONS false");
    schema.psql(traits, Map.of(), arguments);
  }

  private void copySchema(ScratchCluster schema, List<String> notes) throws JobFailed, IOException {
    ServerContext server = space.server();
    String live =
        "%s user=%s passfile=%s"
            .formatted(
                Quote.hostAndPort(server.sessions().own()),
                RolePasswords.SUPERUSER_ROLE,
                Quote.conninfo(server.layout().passfile().toString()));
    schema.run(
        "pg_dumpall",
        List.of(
            "--dbname=" + live,
            "--schema-only",
            "--no-tablespaces",
            "--no-role-passwords",
            "--no-sync",
            "--lock-wait-timeout=30s",
            "--file=schema.sql"),
        LIMIT);
    loadSchema(schema, notes);
  }

  private void loadSchema(ScratchCluster schema, List<String> notes) throws JobFailed, IOException {
    // pg_upgrade takes time to recreate the owner and the privileges of each large object. The
    // schema dump has no large objects, so the rehearsal creates empty ones in their place.
    long objects =
        new Databases(space.server()).sum("SELECT count(*) FROM pg_largeobject_metadata");
    if (objects > MAX_LARGE_OBJECTS) {
      notes.add(
          "only %d of %d large objects were rehearsed, so the pause will be longer"
              .formatted(MAX_LARGE_OBJECTS, objects));
    }
    Sql create =
        Sql.of(
            "SELECT count(lo_create(0)) FROM generate_series(1, ?::int)",
            Math.min(objects, MAX_LARGE_OBJECTS));
    String output =
        schema.psql(traits, Map.of(), List.of("--command=" + create.text(), "--file=schema.sql"));
    output
        .lines()
        .filter(line -> line.contains("ERROR:") && !line.matches(".*role .* already exists"))
        .findFirst()
        .ifPresent(
            error -> notes.add("part of the schema was not rehearsed: " + Quote.forMessage(error)));
  }
}
