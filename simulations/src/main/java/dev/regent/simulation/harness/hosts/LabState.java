package dev.regent.simulation.harness.hosts;

import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The state that a lab (a test cluster in network namespaces) records on disk, so that the lab can
 * be removed after a crash.
 *
 * @param owner the PID of the process that runs the lab
 * @param ownerStart that process's start time, which distinguishes it from a later one with its PID
 * @param root the directory of the cluster's files
 * @param nodes the names of the nodes
 */
public record LabState(long owner, long ownerStart, Path root, List<String> nodes) {
  /** This directory is cleared by a reboot, as the namespaces are. */
  static final Path DIRECTORY = Path.of("/run/regent-lab");

  public LabState {
    nodes = List.copyOf(nodes);
  }

  public static LabState ofThisProcess(Path root, List<String> nodes) {
    long self = ProcessHandle.current().pid();
    return new LabState(
        self, ProcessStat.read(self).map(ProcessStat::startTicks).orElse(0L), root, nodes);
  }

  public static Path file(String id) {
    return DIRECTORY.resolve(id);
  }

  /** Reads the state from a file. Returns empty if the file is missing or incomplete. */
  public static Optional<LabState> read(Path file) {
    try {
      return parse(Files.readAllLines(file));
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  public static Optional<LabState> parse(List<String> lines) {
    if (lines.size() != 3 || !lines.getFirst().matches("[0-9]{1,9} [0-9]{1,18}")) {
      return Optional.empty();
    }
    String[] process = lines.getFirst().split(" ", -1);
    return Optional.of(
        new LabState(
            Long.parseLong(process[0]),
            Long.parseLong(process[1]),
            Path.of(lines.get(1)),
            List.of(lines.get(2).split(",", -1))));
  }

  public List<String> lines() {
    return List.of(owner + " " + ownerStart, root.toString(), String.join(",", nodes));
  }

  void write(Path file) throws IOException {
    Files.createDirectories(DIRECTORY);
    Files.write(file, lines());
  }

  public boolean isOwnerAlive() {
    return Processes.isAlive(owner, ownerStart);
  }
}
