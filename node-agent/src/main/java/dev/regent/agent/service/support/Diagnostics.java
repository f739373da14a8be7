package dev.regent.agent.service.support;

import dev.regent.agent.engine.postgres.layout.DataLocation;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.systemd.ServiceUnit;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.config.shown.ShownConfiguration;
import dev.regent.config.trust.TrustFile;
import dev.regent.controller.http.BuildVersion;
import dev.regent.controller.os.ChildJvm;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.text.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Collects one node's configuration, its recent logs and the output of {@code regent doctor}, for a
 * support bundle. Secrets are removed before the texts leave the node.
 *
 * @param file the node's configuration file
 */
public record Diagnostics(Path file, LoadResult.Loaded settings) {
  /** The size limit of all logs together, which must fit into one HTTP response. */
  private static final int LOG_BYTES = 1536 << 10;

  private static final int FILE_BYTES = 128 << 10;
  private static final Duration DOCTOR_LIMIT = Duration.ofSeconds(17);
  private static final Duration JOURNAL_LIMIT = Duration.ofSeconds(2);
  private static final PostgresFiles OWN = new PostgresFiles(() -> Account.SELF);

  /** The texts by file name. A text that could not be read holds the reason. */
  public record Collected(SortedMap<String, String> files) {}

  private interface Source {
    String read() throws IOException;
  }

  /** Collects the texts. The ledgers' {@code states}, if any, name further secrets to remove. */
  public Collected collect(List<DatabaseState> states) throws IOException {
    KnownSecrets secrets = new KnownSecrets(settings.local());
    states.forEach(secrets::addLedger);
    SortedMap<String, String> files = new TreeMap<>();
    for (Map.Entry<String, Source> source : sources().entrySet()) {
      String text;
      try {
        text = source.getValue().read();
      } catch (IOException failed) {
        text = "This could not be read: %s%n".formatted(Failure.describe(failed));
      }
      // Remove the known secret values from every text. Secrets.hide also hides whatever looks like
      // a secret, but skip it for configuration files: their secret values are already hidden, and
      // it would garble their lines.
      String known = secrets.removeFrom(text);
      files.put(source.getKey(), source.getKey().endsWith(".conf") ? known : Secrets.hide(known));
    }
    return new Collected(files);
  }

  private Map<String, Source> sources() {
    LocalSettings local = settings.local();
    int share = LOG_BYTES / (1 + 2 * local.postgres().size());
    Map<String, Source> sources = new TreeMap<>();
    sources.put("version.txt", () -> BuildVersion.text() + "\n");
    sources.put("doctor.txt", this::doctor);
    sources.put("daemon.log", () -> daemonLog(share));
    sources.put("node.conf", () -> ShownConfiguration.of(file).node());
    sources.put("cluster.conf", () -> ShownConfiguration.of(file).cluster());
    if (Files.exists(TrustFile.of(local))) {
      sources.put("trust-list", () -> OWN.readTail(TrustFile.of(local), FILE_BYTES));
    }
    for (LocalPostgres server : local.postgres()) {
      String name = server.database().name();
      Path log = Path.of(local.logDirectory(), name + "-postgresql.log");
      sources.put(
          name + "-postgresql.log",
          () -> new PostgresFiles(() -> DataLocation.account(server), log).readTail(log, share));
      sources.put(
          name + "-guard.log",
          () -> OWN.readTail(Path.of(local.runDirectory(), name, "guard.log"), share));
    }
    return sources;
  }

  /**
   * Runs {@code regent doctor} in a separate process. A process loses its lock on a file when it
   * closes any descriptor of that file, so a check that opened a lock file inside the daemon would
   * release the daemon's lock.
   */
  private String doctor() throws IOException {
    return Commands.output(
        List.of(
            "sh",
            "-c",
            "unset %s; timeout %d \"$@\" 2>&1; echo \"Exit code: $?\""
                .formatted(
                    String.join(" ", ChildJvm.OPTION_VARIABLES), DOCTOR_LIMIT.toSeconds() - 1),
            "sh",
            ChildJvm.program("java"),
            "-Xmx64m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            "dev.regent.agent.cli.Main",
            "doctor",
            "--config=" + file),
        DOCTOR_LIMIT);
  }

  /**
   * Returns the end of the daemon's log, normally from journalctl. Without systemd, the log can be
   * read only if the daemon's output goes to a file.
   */
  private static String daemonLog(int bytes) throws IOException {
    Path output = Path.of("/proc/self/fd/1");
    if (!Files.isDirectory(Path.of("/run/systemd/system")) && Files.isRegularFile(output)) {
      return OWN.readTail(output.toRealPath(), bytes);
    }
    String unit = ServiceUnit.of(System.getenv()).map(ServiceUnit::name).orElse("regent");
    String log =
        Commands.output(
            List.of("journalctl", "--quiet", "--output=cat", "--lines=3000", "--unit=" + unit),
            JOURNAL_LIMIT);
    return log.length() > bytes ? log.substring(log.indexOf('\n', log.length() - bytes) + 1) : log;
  }
}
