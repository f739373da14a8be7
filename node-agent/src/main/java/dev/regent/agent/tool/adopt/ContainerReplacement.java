package dev.regent.agent.tool.adopt;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.container.Container;
import dev.regent.agent.engine.postgres.Adoption;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import dev.regent.protocol.text.MessageText;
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
 * Replaces a container that starts PostgreSQL, and perhaps repmgrd, with one that only runs {@code
 * sleep}, in which Regent starts PostgreSQL itself. The old container's entry point and restart
 * policy would otherwise compete with Regent for control of the server.
 *
 * <p>Before the server is stopped, the new container is created and tested for access to the data
 * directory. The old container's files are kept as an image, its volumes pass to the new one, and
 * its description (the output of {@code inspect}) is saved to a file. The server restarts in the
 * same role and with the same settings. An interrupted replacement can be repeated.
 */
public final class ContainerReplacement {
  /** The superuser in the common PostgreSQL images. */
  static final String ROLE = "postgres";

  private static final Duration LIMIT = Duration.ofMinutes(10);

  /**
   * Selects the settings from the command line and the files, except those of ALTER SYSTEM, the
   * port and the file locations.
   */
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
   * Creates the replacement for the node's container.
   *
   * @throws IOException if the node's configuration names no container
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

  /** Returns what the replacement would change, and any obstacles. */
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
    if (!old.inspect("{{.HostConfig.NetworkMode}}").equals("host")) {
      trustedHosts(sql()).ifPresent(findings::add);
    }
    for (List<String> standby : sql().rows(WATCHERS)) {
      findings.add(
          Finding.obstacle(
                  "repmgrd at %s would promote its standby during the restart"
                      .formatted(standby.getFirst()))
              .endedBy("regent adopt --replace-container there first"));
    }
    return List.copyOf(findings);
  }

  /** Returns an obstacle if rules without a password would apply to another network than so far. */
  static Optional<Finding> trustedHosts(PlainSql sql) throws IOException {
    List<String> lines =
        sql
            .rows(
                "SELECT line_number FROM pg_hba_file_rules"
                    + " WHERE type <> 'local' AND auth_method IN ('trust', 'ident')")
            .stream()
            .map(List::getFirst)
            .toList();
    return Optional.of(
            Finding.obstacle(
                    ("pg_hba.conf admits clients without a password (line %s), which on the"
                            + " machine's network would include its other users and its neighbors")
                        .formatted(MessageText.few(lines, ", ")))
                .endedBy("change those rules to scram-sha-256, or delete them"))
        .filter(_ -> !lines.isEmpty());
  }

  /**
   * Replaces the container, and returns when the server answers again.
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

  /**
   * Returns whether {@link #prepare} still has to run. That method saves the old container's
   * description last, so the saved file proves that it has finished.
   */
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
    // If the new container rejects a setting, this fails before the server is stopped.
    var _ = sockets(next);
    sql.rows("CHECKPOINT");
    // Keep the description private, because a container's environment often holds passwords.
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
   * Stops the old container. Its entry point may not forward signals, so the server is also
   * signaled directly. That signal is sent a second after the command to stop the container. If the
   * server exited before that command, the container's restart policy would start it again.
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

  /**
   * Removes PostgreSQL's lock files. They hold a PID from the old container, which may belong to an
   * unrelated process in the new one.
   */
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
