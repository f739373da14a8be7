package dev.regent.agent.adopt;

import dev.regent.agent.process.ProcessStat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What else makes PostgreSQL start, stop or promote: two managers make two primaries. */
enum OtherManager {
  PATRONI(
      "(^|/)patroni(\\.py)?$",
      "Patroni runs",
      "patronictl pause --wait, once; then systemctl disable --now patroni, on every node"),
  REPMGRD("(^|/)repmgrd$", "repmgrd runs", "repmgr service pause; systemctl disable --now repmgrd"),
  PG_AUTOCTL(
      "(^|/)pg_autoctl$",
      "pg_autoctl runs; PostgreSQL is its child and ends with it",
      "pg_autoctl stop, then start PostgreSQL by itself (pg_ctl start)"),
  STOLON(
      "(^|/)stolon-keeper$",
      "stolon-keeper runs; PostgreSQL is its child and ends with it",
      "stop stolon-keeper, then start PostgreSQL by itself (pg_ctl start)"),
  CM_AGENT(
      "(^|/)cm_agent$",
      "the cluster manager of openGauss runs",
      "uninstall it, and start the servers by gs_ctl"),
  PACEMAKER(
      "(^|/)pacemakerd$",
      "Pacemaker runs, and may have PostgreSQL as a resource",
      "pcs resource unmanage RESOURCE; then pcs cluster disable --all");

  /** As people write it in the scripts that keepalived calls. */
  private static final Pattern PROMOTES =
      Pattern.compile(
          "pg_ctl(cluster)?\\b.*\\bpromote\\b|pg_promote|standby\\s+promote"
              + "|gs_ctl\\b.*\\b(failover|switchover|stop|restart)\\b"
              + "|trigger_file|pg_ctl(cluster)?\\b.*\\b(stop|restart)\\b");

  private static final Pattern SCRIPT = Pattern.compile("(/[^\\s\"'\u201c\u201d;]+)");

  private final Pattern program;
  private final String text;
  private final String end;

  OtherManager(String program, String text, String end) {
    this.program = Pattern.compile(program);
    this.text = text;
    this.end = end;
  }

  /** Those that run on this machine. */
  static List<Finding> running() throws IOException {
    Set<OtherManager> found = new LinkedHashSet<>();
    boolean keepalived = false;
    try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
      for (Path process : processes.toList()) {
        String pid = process.getFileName().toString();
        Optional<String> line =
            pid.matches("\\d+") ? ProcessStat.commandLine(Long.parseLong(pid)) : Optional.empty();
        line.flatMap(OtherManager::of).ifPresent(found::add);
        keepalived |= line.filter(OtherManager::isKeepalived).isPresent();
      }
    }
    Stream<Finding> scripts =
        keepalived
            ? promoting(Path.of("/etc/keepalived/keepalived.conf")).stream()
            : Stream.empty();
    return Stream.concat(found.stream().map(OtherManager::finding), scripts).toList();
  }

  private Finding finding() {
    return Finding.obstacle(text).endedBy(end);
  }

  /** By the program or, where Python or a shell runs it, by what that runs. */
  static Optional<OtherManager> of(String commandLine) {
    List<String> words = Arrays.stream(commandLine.split("\0", -1)).limit(2).toList();
    return Arrays.stream(values())
        .filter(manager -> words.stream().anyMatch(word -> manager.program.matcher(word).find()))
        .findFirst();
  }

  private static boolean isKeepalived(String commandLine) {
    return commandLine.split("\0", -1)[0].endsWith("keepalived");
  }

  /** The scripts of keepalived that promote or stop PostgreSQL. */
  static List<Finding> promoting(Path configuration) throws IOException {
    if (!Files.isReadable(configuration)) {
      return List.of();
    }
    Matcher scripts = SCRIPT.matcher(withoutComments(read(configuration)));
    Set<Path> named = new LinkedHashSet<>();
    while (scripts.find()) {
      named.add(Path.of(scripts.group(1)));
    }
    return named.stream()
        .filter(OtherManager::promotes)
        .map(script ->
            Finding.obstacle(
                    "keepalived calls %s, which promotes or stops PostgreSQL by itself"
                        .formatted(script))
                .endedBy(
                    "take it out of %s and reload keepalived; the address may stay with it, see"
                            .formatted(configuration)
                        + " docs/moving/keepalived.md"))
        .toList();
  }

  private static boolean promotes(Path script) {
    try {
      return Files.isRegularFile(script) && PROMOTES.matcher(withoutComments(read(script))).find();
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static String withoutComments(String text) {
    return text.replaceAll("(?m)(^|\\s)[#!].*$", "");
  }

  /** Such files are in any encoding. */
  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }
}
