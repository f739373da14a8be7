package dev.regent.simulation.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Rewrites the lists for the package's class-data archives with what the machines' JVMs have loaded
 * beyond the JDK's own list. The property {@code regent.record-classes} asks for this.
 */
final class ClassLists {
  static final boolean ARE_RECORDED = Boolean.getBoolean("regent.record-classes");

  static final String START_RECORDING =
      "printf '%s\\n' -Xshare:off -XX:DumpLoadedClassList=/var/tmp/classes.%p"
          + " | tee -a /usr/lib/regent/current/options/*";

  private static final Path PACKAGE = Packages.ROOT.resolve("node-agent/src/package");
  private static final String DAEMON = "dev/regent/agent/daemon/Daemon";

  private ClassLists() {}

  /** Reads the recordings on the machines' disks, which also works for a machine that is off. */
  static void rewrite(List<Path> machines) throws IOException {
    Set<String> daemons = new TreeSet<>();
    Set<String> commands = new TreeSet<>();
    for (Path machine : machines) {
      try (Stream<Path> files = Files.list(machine.resolve("disk/var/tmp"))) {
        for (Path file : files.filter(one -> one.toString().contains("/classes.")).toList()) {
          List<String> names = names(file);
          (names.contains(DAEMON) ? daemons : commands).addAll(names);
        }
      }
    }
    rewrite(PACKAGE.resolve("node-classes"), daemons);
    rewrite(PACKAGE.resolve("classes"), commands);
  }

  private static void rewrite(Path list, Set<String> names) throws IOException {
    names(Path.of(System.getProperty("java.home"), "lib", "classlist")).forEach(names::remove);
    List<String> lines = new ArrayList<>(Files.readAllLines(list));
    lines.removeIf(line -> !line.startsWith("#"));
    lines.addAll(names);
    Files.write(list, lines);
  }

  /**
   * Drops the IDs and the resolved constants, which differ from run to run, and the last line,
   * which is incomplete if the process is still running or was killed.
   */
  private static List<String> names(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    return lines.stream()
        .limit(Math.max(0, lines.size() - 1))
        .map(line -> line.replaceFirst(" id: \\d+$", ""))
        .filter(line -> !line.startsWith("#") && !line.startsWith("@cp") && !line.contains(" id: "))
        .toList();
  }
}
