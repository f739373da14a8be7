package dev.regent.agent.adopt;

import dev.regent.agent.container.Container;
import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.os.Account;
import dev.regent.agent.postgres.Adoption;
import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.agent.postgres.sql.PlainSql;
import dev.regent.agent.process.Commands;
import dev.regent.agent.process.Libc;
import dev.regent.agent.process.ProcessStat;
import dev.regent.agent.process.Processes;
import dev.regent.agent.sql.Quote;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts a container that only sleeps in the place of one that starts PostgreSQL by itself, and
 * perhaps repmgrd: what its entry point and restart policy do would be a second manager.
 *
 * <p><b>Guarantees.</b> The new container is made, and has read the data directory, before the
 * server is stopped. The old one's files are kept as an image, its volumes are the new one's, and
 * its description is a file. The server comes back in the role and with the settings that it had.
 * Broken off anywhere it can be repeated.
 */
public final class ContainerReplacement {
  /** The superuser of the usual images. */
  static final String ROLE = "postgres";

  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** What the server has from anywhere but ALTER SYSTEM. */
  private static final String SETTINGS =
      """
      SELECT name, setting FROM (
        SELECT seqno, name, setting FROM pg_file_settings
          WHERE sourcefile NOT LIKE '%/postgresql.auto.conf' AND name IS NOT NULL
        UNION ALL SELECT NULL, name, reset_val FROM pg_settings WHERE source = 'command line') s
      WHERE lower(name) NOT IN
        ('config_file', 'data_directory', 'external_pid_file', 'hba_file', 'ident_file', 'port')
      ORDER BY seqno NULLS LAST\
      """;

  private static final String WATCHERS =
      "SELECT DISTINCT host(a.client_addr) FROM pg_stat_activity a JOIN pg_stat_replication r"
          + " USING (client_addr) WHERE a.application_name LIKE 'repmgr%'"
          + " AND NOT pg_is_in_recovery()";

  private final PostgresSettings settings;
  private final Container old;
  private final Container next;
  private final Path description;
  private final String role;

  /**
   * @throws IOException when the node's configuration names no container
   */
  public ContainerReplacement(LocalServer local, Optional<String> role)
      throws IOException, Refused {
    this.settings = local.engine();
    this.old =
        settings
            .container()
            .orElseThrow(() ->
                new IOException("no container is named; set container in regent.node.postgres"));
    this.next = old.named(old.name() + "-regent");
    this.description = local.guard().stateDirectory().resolve("container-before-regent.json");
    this.role = role.orElse(ROLE);
  }

  /** What would change, and what stands in the way. */
  public List<Finding> survey() throws IOException {
    if (!isToBePrepared()) {
      return List.of(Finding.found("the container for Regent already exists"));
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(
        Finding.changes(
            "container %s is removed; it is kept as the image %s and in %s"
                .formatted(old.name(), image(), description)));
    findings.add(
        Finding.changes(
            "a new %s has its files and volumes, and the machine's network".formatted(old.name())));
    findings.add(
        Finding.changes(
            "PostgreSQL is restarted in that container, on port %d; its clients reconnect"
                .formatted(settings.endpoint().port())));
    for (List<String> standby : sql().rows(WATCHERS)) {
      findings.add(
          Finding.obstacle(
                  "repmgrd at %s would promote its standby during the restart"
                      .formatted(standby.getFirst()))
              .endedBy("regent adopt --replace-container there first"));
    }
    return findings;
  }

  /**
   * Replaces it, and returns when the server answers again.
   *
   * @throws IOException naming the step that failed
   */
  public void replace() throws IOException {
    Adoption adoption = Adoption.of(settings);
    adoption.makeOwnPlaces();
    if (isToBePrepared()) {
      prepare(adoption);
    }
    if (exists(next)) {
      if (exists(old)) {
        stopOld();
      }
      old.call(List.of("rename", next.name(), old.name()), LIMIT);
    }
    var _ = old.running();
    if (settings.account().processesIn(settings.dataDirectory()).isEmpty()) {
      removeLocks();
      PgCtl.run(settings, "start", "-l", settings.logFile().toString());
    }
  }

  /** The description is the last thing that {@link #prepare} writes. */
  private boolean isToBePrepared() throws IOException {
    return !(exists(next) && Files.exists(description)) && !old.isIdle();
  }

  private void prepare(Adoption adoption) throws IOException {
    Files.deleteIfExists(description);
    PlainSql sql = sql();
    makeNext();
    String lines =
        sql.settings(SETTINGS).stream()
            .map(row -> row.get(0) + " = " + Quote.setting(row.get(1)) + "\n")
            .collect(Collectors.joining());
    for (String kind : List.of("hba", "ident")) {
      String file = sql.rows("SELECT current_setting(?)", kind + "_file").getFirst().getFirst();
      adoption.rewrite(
          "pg_" + kind + ".conf", run(old, "sh", "-c", "[ ! -e \"$0\" ] || cat \"$0\"", file));
    }
    adoption.rewrite("postgresql.conf", lines + "port = " + settings.endpoint().port() + "\n");
    // A setting that the new container cannot take ends this here, before the stop.
    var _ = sockets(next);
    sql.rows("CHECKPOINT");
    // A container's variables are often passwords.
    AtomicFile.secret(description).create(old.inspect("{{json .}}"), Durability.DURABLE);
  }

  private void makeNext() throws IOException {
    if (exists(next)) {
      old.call(List.of("rm", "--force", next.name()), LIMIT);
    }
    old.commit(image(), LIMIT);
    List<String> options = new ArrayList<>(old.leavingCompose());
    options.addAll(
        List.of(
            "--volumes-from=" + old.name(),
            "--workdir=/",
            "--shm-size=" + old.inspect("{{.HostConfig.ShmSize}}"),
            "--memory=" + old.inspect("{{.HostConfig.Memory}}")));
    old.call(next.making(image(), options), LIMIT);
    Path data = settings.dataDirectory();
    List<String> trial = new ArrayList<>(next.running().entering(settings.runDirectory()));
    trial.addAll(List.of(settings.program("pg_controldata"), data.toString()));
    Commands.run(trial);
  }

  /**
   * An entry point may pass no signal on to the server, which then gets its own. Not at once: the
   * restart policy rests only when the container was told to stop.
   */
  private void stopOld() throws IOException {
    Account account = settings.account();
    List<ProcessStat> servers =
        Processes.roots(settings.account().processesIn(settings.dataDirectory()));
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS)
        .execute(() ->
            servers.stream()
                .filter(server -> Processes.isAlive(server.pid(), server.startTicks()))
                .forEach(server -> account.signal(server.pid(), Libc.SIGINT)));
    old.call(List.of("stop", old.name()), LIMIT);
    if (exists(old)) {
      old.call(List.of("rm", "--force", old.name()), LIMIT);
    }
  }

  /** They name a process of the old container, whose number is somebody else's on the machine. */
  private void removeLocks() throws IOException {
    settings.files().deleteUnsynced(settings.dataDirectory().resolve("postmaster.pid"));
    for (String directory : sockets(old).split(",", -1)) {
      run(
          old,
          "rm",
          "-f",
          "%s/.s.PGSQL.%d.lock".formatted(directory.strip(), settings.endpoint().port()));
    }
  }

  private String sockets(Container container) throws IOException {
    String data = settings.dataDirectory().toString();
    return run(
        container, settings.program("postgres"), "-D", data, "-C", "unix_socket_directories");
  }

  private PlainSql sql() throws IOException {
    Path lock = settings.dataDirectory().resolve("postmaster.pid");
    List<String> lines = settings.files().read(lock).orElse("").lines().toList();
    if (lines.size() <= Postmaster.SOCKET) {
      throw new IOException(
          "no PostgreSQL runs in %s; data-directory is the path on this machine, and %s has %s"
              .formatted(
                  settings.dataDirectory(),
                  old.name(),
                  old.inspect("{{range .Mounts}}{{.Source}} {{end}}")));
    }
    return new PlainSql(
        settings.binDirectory(),
        old.exec(),
        lines.get(Postmaster.SOCKET),
        Integer.parseInt(lines.get(Postmaster.PORT)),
        role);
  }

  private String image() {
    return old.name().toLowerCase(Locale.ROOT) + "-before-regent";
  }

  private static boolean exists(Container container) throws IOException {
    return container
        .call(List.of("ps", "--all", "--format", "{{.Names}}"), LIMIT)
        .lines()
        .anyMatch(container.name()::equals);
  }

  private static String run(Container container, String... command) throws IOException {
    return Commands.output(
        Stream.concat(container.exec().stream(), Stream.of(command)).toList(), LIMIT);
  }
}
