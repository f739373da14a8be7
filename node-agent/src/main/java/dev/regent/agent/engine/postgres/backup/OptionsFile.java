package dev.regent.agent.engine.postgres.backup;

import static dev.regent.agent.engine.postgres.backup.BackupFailed.require;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the options for pgBackRest. Errors quote no value and no malformed line, because either may
 * be a secret.
 */
final class OptionsFile {
  /**
   * The options that an operator may set. Any other option is either set by Regent itself or
   * unsupported. For example, {@code archive-push-queue-max} would discard WAL.
   */
  private static final Pattern ALLOWED =
      Pattern.compile(
          "(?!repo1-(s3-bucket|gcs-bucket|azure-container|sftp-host)$)"
              + "repo[12]-((s3|azure|gcs|sftp|storage)-[a-z-]+"
              + "|cipher-(type|pass)|bundle[a-z-]*|block)"
              + "|repo2-(type|path)|archive-async|backup-standby|cmd-ssh|pg2-host-port"
              + "|compress-(type|level)|process-max|buffer-size|(io|archive|db|protocol)-timeout");

  /**
   * The required format of some options' values. {@code names} and {@code values} are regular
   * expressions, and {@code expected} describes the format in error messages.
   */
  private record Form(String names, String values, String expected) {}

  /**
   * The formats that Regent checks in advance. pgBackRest checks most of them only when it archives
   * or backs up, which is too late.
   */
  private static final List<Form> FORMS =
      List.of(
          new Form("archive-async|repo.-(bundle|block)", "y|n", "y or n"),
          new Form("backup-standby", "y|prefer|n", "y, prefer or n"),
          new Form("compress-type", "none|bz2|gz|lz4|zst", "none, bz2, gz, lz4 or zst"),
          new Form("process-max", "[1-9]\\d{0,2}", "a number from 1 to 999"),
          new Form("compress-level|.*-port", "-?\\d+", "a whole number"),
          new Form(
              ".*(?<!-pass|-passphrase|-secret)",
              "(?![\"'\\h]|.*\\h([#;]|$)).*",
              "a value without quotes, non-breaking spaces or a comment"));

  private static final Pattern OPTION =
      Pattern.compile("([a-z][a-z0-9-]{0,60})[ \t]*=[ \t]*(\\P{Cc}*)");

  private OptionsFile() {}

  static SortedMap<String, String> parse(String text) throws BackupFailed {
    require(
        text.length() <= Repository.MAX_OPTIONS_CHARACTERS,
        "the options are longer than %d characters".formatted(Repository.MAX_OPTIONS_CHARACTERS));
    SortedMap<String, String> options = new TreeMap<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index);
      if (line.isEmpty()
          || line.startsWith("#")
          || line.startsWith(";")
          || line.equals("[global]")) {
        continue;
      }
      String where = "line %d of the options".formatted(index + 1);
      Matcher option = OPTION.matcher(line);
      require(option.matches(), where + " is not NAME=VALUE with the name in lower case");
      String name = option.group(1);
      require(
          ALLOWED.matcher(name).matches(),
          where
              + " sets something that Regent sets itself or does not support;"
              + " regent help backup lists the options");
      require(!option.group(2).isEmpty(), "%s gives %s no value".formatted(where, name));
      require(
          options.put(name, option.group(2)) == null, "the options set %s twice".formatted(name));
    }
    return Collections.unmodifiableSortedMap(options);
  }

  /**
   * Checks the values in a new options file. Options that are already stored are not checked, so
   * that they can always be loaded.
   */
  static void requireValidValues(Map<String, String> options) throws BackupFailed {
    for (var option : options.entrySet()) {
      for (Form form : FORMS) {
        require(
            !option.getKey().matches(form.names()) || option.getValue().matches(form.values()),
            "the options must set %s to %s".formatted(option.getKey(), form.expected()));
      }
    }
  }
}
