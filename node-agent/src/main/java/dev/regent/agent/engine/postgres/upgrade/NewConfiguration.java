package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.hba.HbaRules;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.settings.SettingsValidator;
import dev.regent.agent.engine.postgres.settings.SharedSettings;
import dev.regent.agent.engine.postgres.standby.NodeFiles;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.config.settings.parameters.RemovedSettings;
import dev.regent.protocol.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Carries this node's configuration files into a directory of the new version. A setting that the
 * new version has removed is converted to its successor, or left out if it has none. The original
 * files stay as they are, because the old version may still need them. An included file that has
 * such a setting is therefore copied into the file that includes it.
 */
public final class NewConfiguration {
  private static final int MOST_NESTED = 10;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Pattern SETTING =
      Pattern.compile("\\s*([\\w.]+)\\s*=?\\s*(?:'([^']*)'|([^\\s#']*)).*", Pattern.DOTALL);

  private final ServerContext live;
  private final PostgresFiles files;
  private final Path binaries;
  private final int major;
  private final List<String> changes = new ArrayList<>();
  private final List<Path> includedDirectories = new ArrayList<>();

  public NewConfiguration(ServerContext live, Path binaries, int major) {
    this.live = live;
    this.files = live.files();
    this.binaries = binaries;
    this.major = major;
  }

  /** Writes the files, has the new version read them, and returns what was changed. */
  public List<String> write(Path target, Path run) throws JobFailed, IOException {
    Layout layout = live.layout();
    new NodeFiles(DataDirectory.of(live)).copyAll(target);
    for (String name : List.of("postgresql.conf", "postgresql.auto.conf")) {
      int before = changes.size();
      String text = migrated(layout.data().resolve(name), 0);
      if (changes.size() > before) {
        files.write(target.resolve(name), text);
      }
    }
    for (Path directory : includedDirectories) {
      if (directory.startsWith(layout.data())) {
        files.makeDirectory(target.resolve(layout.data().relativize(directory)));
      }
    }
    if (files.exists(layout.sharedSettings())) {
      ServerSettings shared = SharedSettings.written(layout);
      note(shared.parameters(), "regent settings");
      files.write(
          target.resolve(layout.data().relativize(layout.sharedSettings())),
          SharedSettings.text(SharedSettings.known(shared, major)));
    }
    note(live.settings().extraSettings(), "this node's configuration");
    validate(target, run);
    return List.copyOf(changes);
  }

  private void note(Map<String, String> settings, String place) {
    settings.forEach((name, value) -> {
      if (RemovedSettings.isGone(name, major)) {
        changes.add("%s (%s)".formatted(RemovedSettings.describe(name, value), place));
      }
    });
  }

  private String migrated(Path file, int depth) throws IOException {
    if (depth > MOST_NESTED) {
      throw new IOException("the includes of %s are nested too deeply".formatted(file));
    }
    StringBuilder text = new StringBuilder();
    for (String line : ConfigFiles.lines(files.read(file).orElse("")).toList()) {
      Matcher setting = SETTING.matcher(line);
      text.append(setting.matches() ? migrated(setting, file, depth) : line).append('\n');
      if (text.length() > PostgresFiles.MOST_BYTES) {
        throw new IOException(file + " and its includes are larger than the limit of 4 MB");
      }
    }
    return text.toString();
  }

  private String migrated(Matcher setting, Path file, int depth) throws IOException {
    String name = setting.group(1).toLowerCase(Locale.ROOT);
    String value = Objects.requireNonNullElse(setting.group(2), setting.group(3));
    if (name.matches("include(_if_exists|_dir)?")) {
      return included(setting, file.resolveSibling(value).normalize(), depth);
    }
    if (!RemovedSettings.isGone(name, major)) {
      return setting.group();
    }
    note(Map.of(name, value), file.toString());
    return "# Not valid in PostgreSQL %d: %s".formatted(major, setting.group())
        + RemovedSettings.successor(name, value)
            .map(next -> "\n%s = %s".formatted(next.getKey(), Quote.setting(next.getValue())))
            .orElse("");
  }

  /**
   * Returns the text that replaces an include directive: the migrated contents of the included
   * files if they have a removed setting, or else the directive. A nested directive gets an
   * absolute path, because it may be copied into another file.
   */
  private String included(Matcher line, Path named, int depth) throws IOException {
    boolean isDirectory = line.group(1).equalsIgnoreCase("include_dir");
    if (isDirectory) {
      includedDirectories.add(named);
    }
    int before = changes.size();
    StringBuilder text = new StringBuilder();
    for (Path file : isDirectory ? HbaRules.configurationIn(files, named) : List.of(named)) {
      text.append("# Copied from %s for PostgreSQL %d:\n".formatted(file, major))
          .append(migrated(file, depth + 1));
    }
    if (changes.size() > before) {
      changes.add(
          "the settings in %s are copied into postgresql.conf, and are no longer read from there"
              .formatted(named));
      return text.toString();
    }
    return depth == 0 ? line.group() : line.group(1) + " = " + Quote.setting(named.toString());
  }

  /**
   * Runs the new version's {@code postgres -C}, which reads every configuration file and fails on
   * an unknown name or an invalid value.
   */
  private void validate(Path target, Path run) throws JobFailed, IOException {
    files.replaceIfDifferent(target.resolve("PG_VERSION"), major + "\n");
    ServerContext trial = live.beside(target, run, live.settings().endpoint().port());
    trial.config().writeForStart(major, new ConfigFiles.Dynamic("", "", ""));
    List<String> command = new ArrayList<>(List.of(binaries.resolve("postgres").toString()));
    command.addAll(RegentSettings.arguments(trial.layout()));
    command.addAll(List.of("-C", "port"));
    try {
      trial.helpers().runBeside(Tool.TRIAL, command, "", LIMIT);
    } catch (JobFailed refused) {
      throw MajorUpgrade.failed(
          "PostgreSQL %d rejects a setting: %s; change or remove it"
              .formatted(major, SettingsValidator.reason(String.valueOf(refused.getMessage()))));
    }
  }
}
