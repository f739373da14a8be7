package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes Regent's settings and {@code pg_hba.conf} rules, and verifies that the server has reloaded
 * them.
 */
record GaussConfig(GaussServer server, GaussLinks links, Gsql sql) {
  private static final String NAMES = "synchronous_standby_names";
  private static final String OPEN = "# regent: open\n";
  private static final Duration RELOAD_LIMIT = Duration.ofSeconds(10);

  /**
   * The settings that make commits wait for the standbys. With any other value of one of them, a
   * commit does not wait (SyncRepWaitForLSN in openGauss's source).
   */
  private static final Map<String, String> WAITING =
      Map.of(
          "synchronous_commit",
          "on",
          "most_available_sync",
          "off",
          "enable_stream_replication",
          "on");

  /** Returns whether Regent writes this setting into the file. */
  static boolean isOwn(String name) {
    return name.startsWith(GaussLinks.SETTING)
        || name.equals(NAMES)
        || name.equals("application_name")
        || WAITING.containsKey(name);
  }

  /**
   * Returns the value of {@code synchronous_standby_names}. openGauss refuses {@code ANY n} with
   * fewer than n names, so a shorter list is padded with names that no node can have (S4).
   */
  static String names(SyncRule rule) {
    Stream<String> nobodies =
        IntStream.range(rule.standbys().size(), rule.required())
            .mapToObj(number -> "_regent_nobody" + number);
    return rule.required() == 0
        ? ""
        : Stream.concat(rule.standbys().stream().map(GaussLinks::applicationName), nobodies)
            .map(Quote::name)
            .collect(Collectors.joining(",", "ANY " + rule.required() + " (", ")"));
  }

  /**
   * Writes the settings to the {@code postgresql.conf} in {@code directory}, and returns those that
   * a session can read back.
   *
   * @param reached selects the nodes to which the server may connect for replication
   */
  Map<String, String> write(Path directory, Predicate<NodeId> reached, SyncRule rule)
      throws IOException {
    Map<String, String> values = new TreeMap<>(WAITING);
    values.putAll(links.to(reached));
    values.put(NAMES, names(rule));
    Path file = directory.resolve(GaussFile.NAME);
    GaussFile before = GaussFile.read(server.files(), file);
    // The primary identifies a standby by its application_name (libpqrcv_connect in openGauss's
    // source).
    GaussFile after =
        before
            .without(GaussConfig::isOwn)
            .with(values)
            .with(Map.of("application_name", GaussLinks.applicationName(server.settings().node())));
    if (!after.equals(before)) {
      server.files().write(file, after.bytes());
    }
    return values;
  }

  /** Writes the settings, and waits until the running server has loaded them. */
  void apply(Predicate<NodeId> reached, SyncRule rule) throws JobFailed, IOException {
    Map<String, String> wanted = write(server.data(), reached, rule);
    if (!has(wanted)) {
      reload();
      if (!server.waits().until(() -> has(wanted), GaussServer.STEP, RELOAD_LIMIT)) {
        throw JobFailed.retry(
            ProblemCode.SETTING_OVERRIDDEN,
            "these settings are not in effect after a reload: " + wanted);
      }
    }
  }

  private boolean has(Map<String, String> wanted) throws JobFailed, IOException {
    List<Sql> columns =
        wanted.keySet().stream().map(name -> Sql.of("current_setting(?)", name)).toList();
    return sql.row("?", Sql.join(", ", columns)).equals(List.copyOf(wanted.values()));
  }

  /**
   * Writes the {@code pg_hba.conf} rules. Unless {@code open} is set, they admit only the operating
   * system user that runs the server, on the Unix socket. Standbys need no rule, because a primary
   * admits the nodes in its {@code replconninfo} settings (see {@link GaussLinks}).
   */
  void writeRules(boolean open) throws IOException {
    String own = "local all \"%s\" trust\n".formatted(server.helpers().userName());
    GaussFile rules =
        new GaussFile(
            open
                ? OPEN + own + GaussFile.read(server.files(), server.layout().userRules()).text()
                : own);
    if (!GaussFile.read(server.files(), server.layout().hba()).equals(rules)) {
      server.files().write(server.layout().hba(), rules.bytes());
    }
  }

  boolean isOpen() throws IOException {
    return GaussFile.read(server.files(), server.layout().hba()).text().startsWith(OPEN);
  }

  /** Admits clients, or refuses new ones and terminates the existing sessions. */
  void admit(boolean open) throws JobFailed, IOException {
    writeRules(open);
    try {
      reload();
    } catch (JobFailed unread) {
      // Probes read from the file whether the server is open. Write the closed rules, so that a
      // failed reload does not look like an open server and the agent repeats the job.
      writeRules(false);
      throw unread;
    }
    if (!open) {
      // With enable_thread_pool an idle session has no thread that pg_terminate_backend could end.
      sql.select(
          "pg_terminate_session(pid, sessionid) FROM pg_stat_activity"
              + " WHERE client_port IS NOT NULL"
              + " AND (application_name IS NULL OR application_name <> 'regent_agent')"
              + " AND pid NOT IN (SELECT pid FROM pg_stat_replication)");
    }
  }

  /**
   * Requests a reload of the configuration, and fails unless it happens in time. openGauss silently
   * ignores the request if the configuration file is locked (SIGHUP_handler in its source).
   */
  void reload() throws JobFailed, IOException {
    final String loaded = "pg_conf_load_time()";
    List<String> before = sql.row(loaded);
    server.processes().signalPostmaster(Libc.SIGHUP);
    if (!server
        .waits()
        .until(() -> !sql.row(loaded).equals(before), GaussServer.STEP, RELOAD_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.RELOAD_TIMEOUT,
          "openGauss did not reload its configuration; the last reload was at " + before);
    }
  }
}
