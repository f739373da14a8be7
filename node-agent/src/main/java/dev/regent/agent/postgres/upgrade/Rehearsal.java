package dev.regent.agent.postgres.upgrade;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.RolePasswords;
import dev.regent.agent.postgres.layout.Versions;
import dev.regent.agent.postgres.server.ControlFile;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.sql.Quote;
import dev.regent.agent.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Upgrades a copy of the schema in the same way as the real cluster, and measures the time. */
record Rehearsal(Workspace space, Path binaries, int to, ClusterTraits traits) {
  private static final Duration LIMIT = Duration.ofHours(12);
  private static final long MAX_LARGE_OBJECTS = 1_000_000;

  /**
   * The steps that are not rehearsed: the stop, the ledger's entries, the transfer, the start and
   * the promotion.
   */
  private static final Duration RESTART = Duration.ofSeconds(3);

  /** Returns the expected write pause, and adds to the notes what makes it uncertain. */
  Duration run(List<String> notes) throws JobFailed, IOException {
    ServerContext server = space.server();
    int from = Versions.of(server.layout());
    ScratchCluster schema =
        new ScratchCluster(space, space.schema(), server.settings().binDirectory(), from);
    schema.create(traits);
    schema.control("start");
    copySchema(schema, notes);
    schema.control("stop");
    ScratchCluster next = new ScratchCluster(space, space.newCatalogs(), binaries, to);
    next.create(traits);
    NewDirectory.sync(server, List.of(space.root()));

    long start = server.waits().now();
    Conversion conversion = new Conversion(next, from, traits);
    ControlFile control = conversion.copyCatalogs(schema.directory(), Set.of());
    conversion.upgrade();
    conversion.pack(control, Set.of());
    NewDirectory.unpack(
        space, Manifest.read(server.files(), space.bundle()), space.root().resolve("unpacked"));
    NewDirectory.sync(server, List.of(space.root()));
    return Duration.ofNanos(server.waits().now() - start).plus(RESTART);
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
    // pg_upgrade also recreates the owner and the privileges of each large object.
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
        schema.run(
            "psql",
            List.of(
                "-Xq",
                "--host=" + space.run(),
                "--username=" + traits.superuser(),
                "--dbname=postgres",
                "--command=" + create.text(),
                "--file=schema.sql"),
            LIMIT);
    output
        .lines()
        .filter(line -> line.contains("ERROR:") && !line.matches(".*role .* already exists"))
        .findFirst()
        .ifPresent(
            error -> notes.add("part of the schema was not rehearsed: " + Quote.forMessage(error)));
  }
}
