package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LibraryList;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.agent.linux.process.KernelRelease;
import dev.regent.config.settings.parameters.ServerParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the configuration file with the settings that Regent manages (docs/internals/postgres.md).
 */
public final class RegentSettings {
  public static final String APPLY_DELAY = "recovery_min_apply_delay";

  /**
   * Options with which a server drops a vanished peer's connection after 5 s, which frees its WAL
   * sender. They are set per connection, because as server-wide settings they would abort clients'
   * transactions in a short network outage.
   */
  static final String KEEPALIVES =
      "-c tcp_keepalives_idle=2 -c tcp_keepalives_interval=1 -c tcp_keepalives_count=3";

  private static final Logger LOG = LoggerFactory.getLogger(RegentSettings.class);

  private static final Duration SHORTEST_REPLICATION_TIMEOUT = Duration.ofSeconds(5);
  private static final long MEGABYTE = 1024 * 1024;
  private static final long WAL_KEEP_MAX_MB = 1024;

  private static final String SOCKETS = "unix_socket_directories";
  private static final String LISTENS = "listen_addresses";

  /** The settings that Regent owns, but derives from values in the node's configuration. */
  public static final Set<String> CONFIGURED = Set.of(LISTENS, SOCKETS);

  /** The longest path of a Unix socket, minus the length of {@code /.s.PGSQL.65535}. */
  private static final int SOCKET_DIRECTORY_MAX = 92;

  private RegentSettings() {}

  /**
   * Returns the arguments of every postgres command on the data directory. They override the files
   * and ALTER SYSTEM, so they carry the settings with fixed values. Some of these ensure that
   * recovery, in which every start begins, ends only with a promotion through the guard (H1).
   */
  public static List<String> arguments(Layout layout) {
    List<String> arguments = new ArrayList<>(List.of("-D", layout.data().toString()));
    arguments.addAll(List.of("-c", "config_file=" + layout.config()));
    ServerParameters.fixed(Versions.of(layout))
        .forEach((name, value) -> arguments.addAll(List.of("-c", name + "=" + value)));
    return arguments;
  }

  /**
   * Returns the text of the configuration file.
   *
   * @param shared the file with the cluster-wide settings, which this node's settings override
   */
  public static String text(
      PostgresSettings settings, int major, Map<String, String> user, Path shared)
      throws IOException {
    Layout layout = Layout.of(settings);
    Map<String, String> own = own(settings, major);
    StringBuilder text = new StringBuilder("# Written by Regent at every start.\n");
    line(text, ServerParameters.PROTECT_COMMITS, "on");
    ServerTls tls = new ServerTls(settings);
    tls.defaults().forEach((key, value) -> line(text, key, value));
    tls.forPoolers().forEach((key, value) -> line(text, key, value));
    text.append("include_if_exists = ").append(path(layout.data().resolve("postgresql.conf")));
    text.append("\n\n# Regent\n");
    omitSessionLibrary(text, layout);
    own.forEach((key, value) -> line(text, key, value));
    settings.defaultSharedBuffers().ifPresent(size -> line(text, "shared_buffers", size));
    text.append("\n# The whole database's\n");
    if (layout.files().exists(shared)) {
      text.append("include = ").append(path(shared)).append('\n');
    }
    text.append("\n# This node's\n");
    user.forEach((key, value) -> line(text, key, value));
    tls.fixed().forEach((key, value) -> line(text, key, value));
    for (Path file :
        List.of(layout.archiveSettings(), layout.preloadSettings(), layout.spaceSettings())) {
      if (layout.files().exists(file)) {
        text.append("include = ").append(path(file)).append('\n');
      }
    }
    if (!layout.files().notExists(layout.unarchivedNote())) {
      // Recycling would overwrite the unarchived segments that Regent keeps as hard links (D3).
      line(text, "wal_recycle", "off");
    }
    text.append("\ninclude = ").append(path(layout.dynamic())).append('\n');
    line(text, APPLY_DELAY, "0");
    // The file is included only if it exists. Otherwise every process would log a line about the
    // missing file at every reload.
    if (isDelayed(layout)) {
      text.append("include_if_exists = ").append(path(layout.delay())).append('\n');
    }
    return text.toString();
  }

  /** A copy of an adopted server reads that server's files, and must not load its library. */
  private static void omitSessionLibrary(StringBuilder text, Layout layout) throws IOException {
    SettingsFiles.values(layout, Set.of("session_preload_libraries"))
        .forEach((key, value) -> {
          if (value.contains("regent_commit.so")) {
            line(text, key, LibraryList.withoutCommitLibrary(value));
          }
        });
  }

  /**
   * Logs the settings that override Regent's. It is separate from {@link #text}, so that it runs
   * only at a start.
   */
  static void logOverrides(PostgresSettings settings, int major, Map<String, String> user)
      throws IOException {
    own(settings, major).keySet().stream()
        .filter(user::containsKey)
        .forEach(key -> LOG.warn("setting={} value={} overrides Regent's", key, user.get(key)));
  }

  private static Map<String, String> own(PostgresSettings settings, int major) throws IOException {
    Map<String, String> own = new LinkedHashMap<>();
    ofThisNode(settings, own);
    own.put("logging_collector", "off");
    own.put("password_encryption", "scram-sha-256");
    if (major >= 14 && KernelRelease.running().syncfsReportsErrors()) {
      own.put("recovery_init_sync_method", "syncfs");
    }
    ofReplication(settings, major, own);
    return own;
  }

  private static void ofThisNode(PostgresSettings settings, Map<String, String> own) {
    Layout layout = Layout.of(settings);
    String run = layout.run().toString();
    own.put("data_directory", layout.data().toString());
    own.put("hba_file", layout.hba().toString());
    own.put("ident_file", layout.data().resolve("pg_ident.conf").toString());
    own.put(LISTENS, settings.extraSettings().getOrDefault(LISTENS, "*"));
    own.put("port", Integer.toString(settings.endpoint().port()));
    own.put(SOCKETS, sockets(settings, run));
    own.put("cluster_name", settings.node().name());
  }

  /**
   * Returns {@code unix_socket_directories}: Regent's run directory, unless its path is too long,
   * followed by the operator's directories.
   */
  private static String sockets(PostgresSettings settings, String run) {
    String others = settings.extraSettings().getOrDefault(SOCKETS, "");
    String own = run.length() > SOCKET_DIRECTORY_MAX ? "" : run;
    return Stream.of(own, others)
        .filter(directories -> !directories.isBlank())
        .distinct()
        .collect(Collectors.joining(","));
  }

  private static void ofReplication(PostgresSettings settings, int major, Map<String, String> own)
      throws IOException {
    own.put("wal_receiver_timeout", replicationTimeout(settings).toMillis() + "ms");
    own.put("wal_retrieve_retry_interval", "500ms");
    long volume = walVolumeMegabytes(Layout.of(settings));
    if (volume > 0 && major >= 13) {
      own.put("max_slot_wal_keep_size", volume / 4 + "MB");
      own.put("wal_keep_size", Math.min(WAL_KEEP_MAX_MB, volume / 16) + "MB");
    }
  }

  /** Returns the time of silence after which a replication connection is closed. */
  private static Duration replicationTimeout(PostgresSettings settings) {
    Duration twice = settings.leaseTtl().multipliedBy(2);
    return twice.compareTo(SHORTEST_REPLICATION_TIMEOUT) < 0 ? SHORTEST_REPLICATION_TIMEOUT : twice;
  }

  /**
   * Returns the options that a standby sets for its WAL sender, so that a broken link or a frozen
   * standby is noticed quickly. They apply to that connection only, because {@code
   * tcp_user_timeout} would also disconnect a healthy client or backup that stops reading for a
   * while.
   */
  public static String ofWalSender(PostgresSettings settings) {
    return "-c tcp_user_timeout=%d -c wal_sender_timeout=%d %s"
        .formatted(
            settings.leaseTtl().toMillis(), replicationTimeout(settings).toMillis(), KEEPALIVES);
  }

  /**
   * Returns the size of the WAL's volume, or zero if it is unknown. Until pg_wal exists, the data
   * directory's volume is assumed.
   */
  private static long walVolumeMegabytes(Layout layout) throws IOException {
    Path wal = layout.files().exists(layout.wal()) ? layout.wal() : layout.data();
    return Volumes.of(wal).getTotalSpace() / MEGABYTE;
  }

  private static void line(StringBuilder text, String key, String value) {
    text.append(key).append(" = ").append(Quote.setting(value)).append('\n');
  }

  private static String path(Path path) {
    return Quote.setting(path.toString());
  }

  /** Returns whether this server is a delayed standby. */
  public static boolean isDelayed(Layout layout) {
    return layout.files().exists(layout.delay());
  }
}
