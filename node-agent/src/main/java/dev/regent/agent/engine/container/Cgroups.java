package dev.regent.agent.engine.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The control groups of a process: one in cgroup v2, and one per controller in cgroup v1. */
record Cgroups(List<Path> directories) {
  /**
   * Parses the content of {@code /proc/PID/cgroup} (cgroups(7)).
   *
   * @param root the mount point of the control groups
   */
  static Cgroups of(String lines, Path root) {
    return new Cgroups(
        lines
            .lines()
            .map(line -> line.split(":", 3))
            .map(fields -> Path.of(hierarchy(fields[1], root).toString(), fields[2]))
            .filter(Files::isDirectory)
            .toList());
  }

  private static Path hierarchy(String controllers, Path root) {
    Path besideVersion1 = root.resolve("unified");
    return controllers.isEmpty() && Files.isDirectory(besideVersion1)
        ? besideVersion1
        : root.resolve(controllers.replace("name=", ""));
  }

  boolean areFrozen() throws IOException {
    for (Path directory : directories) {
      if (isNot(directory.resolve("cgroup.freeze"), "0")
          || isNot(directory.resolve("freezer.state"), "THAWED")) {
        return true;
      }
    }
    return false;
  }

  private static boolean isNot(Path file, String value) throws IOException {
    return Files.exists(file) && !Files.readString(file).strip().equals(value);
  }

  /** Returns a command prefix that moves the process into these groups. */
  List<String> joining() {
    String script =
        "while [ \"$1\" != -- ]; do echo $$ >\"$1/cgroup.procs\"; shift; done;"
            + " shift; exec \"$@\"";
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-ec", script, "regent"));
    directories.forEach(directory -> words.add(directory.toString()));
    words.add("--");
    return words;
  }
}
