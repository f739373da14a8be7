package dev.regent.agent.tool.adopt;

import dev.regent.agent.linux.process.ProcessStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Other programs that start, stop or promote PostgreSQL. Two managers can make two primaries. */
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

  private final Pattern program;
  private final String text;
  private final String end;

  OtherManager(String program, String text, String end) {
    this.program = Pattern.compile(program);
    this.text = text;
    this.end = end;
  }

  /** Returns findings for the managers that are running on this machine. */
  static List<Finding> running() throws IOException {
    Set<OtherManager> found = new LinkedHashSet<>();
    Set<Path> keepalived = new LinkedHashSet<>();
    try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
      for (Path process : processes.toList()) {
        String pid = process.getFileName().toString();
        Optional<String> line =
            pid.matches("\\d+") ? ProcessStat.commandLine(Long.parseLong(pid)) : Optional.empty();
        line.flatMap(OtherManager::of).ifPresent(found::add);
        line.flatMap(Keepalived::configuration).ifPresent(keepalived::add);
      }
    }
    List<Finding> findings = new ArrayList<>(found.stream().map(OtherManager::finding).toList());
    for (Path configuration : keepalived) {
      findings.addAll(Keepalived.promoting(configuration));
    }
    return findings;
  }

  private Finding finding() {
    return Finding.obstacle(text).endedBy(end);
  }

  /** Recognizes a manager by its program or, under Python or a shell, by its script. */
  static Optional<OtherManager> of(String commandLine) {
    List<String> words = Arrays.stream(commandLine.split("\0", -1)).limit(2).toList();
    return Arrays.stream(values())
        .filter(manager -> words.stream().anyMatch(word -> manager.program.matcher(word).find()))
        .findFirst();
  }
}
