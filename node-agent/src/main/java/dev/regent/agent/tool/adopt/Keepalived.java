package dev.regent.agent.tool.adopt;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out whether keepalived promotes or stops PostgreSQL, by searching the text of its
 * configuration files and of the scripts that they name. Scripts that those call are not read.
 */
final class Keepalived {
  private static final Path USUAL = Path.of("/etc/keepalived/keepalived.conf");
  private static final Pattern OPTION = Pattern.compile("\0(?:-f\0?|--use-file[=\0])([^\0]+)");
  private static final Pattern INCLUDE =
      Pattern.compile("(?m)^\\s*include[a-z]?\\s+\"?([^\\s\"]+)");
  private static final Pattern SCRIPT = Pattern.compile("(/[^\\s\"'\u201c\u201d;]+)");

  /**
   * Matches common commands that promote or stop a server. {@code kill -0} does not match, because
   * it only checks that a process exists.
   */
  private static final Pattern PROMOTES =
      Pattern.compile(
          String.join(
              "|",
              "pg_?ctl(cluster)?\\b.*\\b(promote|stop|restart)\\b",
              "pg_promote|standby\\s+promote|trigger_file",
              "gs_ctl\\b.*\\b(failover|switchover|stop|restart)\\b",
              "systemctl\\s+(stop|restart|kill)\\s+postgres",
              "(service\\s+|init\\.d/)postgres\\S*\\s+(stop|restart)\\b",
              "\\b(p?kill|killall)\\s(?!\\s*-(s\\s*)?0\\b).*(\\$\\{?pg|postgres|postmaster|gauss)"),
          Pattern.CASE_INSENSITIVE);

  private Keepalived() {}

  /** Returns the configuration file of a process, if the process is keepalived. */
  static Optional<Path> configuration(String commandLine) {
    if (!commandLine.split("\0", -1)[0].endsWith("keepalived")) {
      return Optional.empty();
    }
    Matcher named = OPTION.matcher(commandLine);
    return Optional.of(named.find() ? USUAL.resolveSibling(named.group(1)) : USUAL);
  }

  /** Returns findings for the scripts and inline commands that promote or stop PostgreSQL. */
  static List<Finding> promoting(Path configuration) throws IOException {
    Set<Path> files = new LinkedHashSet<>();
    addWithIncluded(configuration, files);
    Set<Finding> findings = new LinkedHashSet<>();
    for (Path file : files) {
      String text = read(file);
      List<String> calls = new ArrayList<>();
      if (PROMOTES.matcher(text).find()) {
        calls.add("a command in " + file);
      }
      SCRIPT
          .matcher(text)
          .results()
          .map(found -> Path.of(found.group(1)))
          .filter(script -> !files.contains(script) && promotes(script))
          .forEach(script -> calls.add(script.toString()));
      calls.forEach(call -> findings.add(obstacle(call, file)));
    }
    return List.copyOf(findings);
  }

  private static Finding obstacle(String call, Path file) {
    return Finding.obstacle(
            "keepalived calls %s, which promotes or stops PostgreSQL by itself".formatted(call))
        .endedBy(
            "take it out of %s and reload keepalived; the address may stay with it, see"
                    .formatted(file)
                + " docs/moving/keepalived.md");
  }

  private static void addWithIncluded(Path file, Set<Path> files) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file) || !files.add(file.toRealPath())) {
      return;
    }
    for (Matcher include = INCLUDE.matcher(read(file)); include.find(); ) {
      Path glob = file.resolveSibling(include.group(1));
      Path directory = glob.resolveSibling(".");
      if (Files.isDirectory(directory)) {
        try (DirectoryStream<Path> found =
            Files.newDirectoryStream(directory, String.valueOf(glob.getFileName()))) {
          for (Path included : found) {
            addWithIncluded(included, files);
          }
        }
      }
    }
  }

  /**
   * Returns whether a script promotes or stops PostgreSQL. Binaries are skipped, because their text
   * shows what they can do and not what they will do.
   */
  private static boolean promotes(Path script) {
    try {
      String text = Files.isRegularFile(script) ? read(script) : "";
      return text.indexOf(0) < 0 && PROMOTES.matcher(text).find();
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Reads a file in any encoding, and removes its comments. */
  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1).replaceAll("(?m)(^|\\s)[#!].*$", "");
  }
}
