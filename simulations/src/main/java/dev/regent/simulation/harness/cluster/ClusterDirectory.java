package dev.regent.simulation.harness.cluster;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The location of a cluster's files. All clusters in one directory use the same layout, so that a
 * new cluster finds the processes that an earlier one left running.
 *
 * @param nodes the names of the nodes
 */
public record ClusterDirectory(Path root, List<String> nodes) {

  /**
   * The maximum length of a run directory's path. It is below the limit that the configuration
   * accepts, which in turn is below the limit for the path of a Unix socket.
   */
  private static final int LONGEST_RUN_DIRECTORY = 78;

  public ClusterDirectory {
    nodes = List.copyOf(nodes);
  }

  /** Uses the requested directory, or another one if PostgreSQL's user cannot access it. */
  public static ClusterDirectory of(
      Path wanted, List<String> nodes, PostgresBinaries programs, Consumer<String> say) {
    return new ClusterDirectory(
        reachable(wanted.toAbsolutePath().normalize(), programs, say), nodes);
  }

  public NodeFiles files(String node) {
    Path directory = root.resolve(node);
    return new NodeFiles(new NodeId(node), directory, runDirectory(directory));
  }

  /** Stops every process of every node, and returns whether any was running. */
  public boolean endProcesses() {
    // The nodes stop in parallel, because a primary that shuts down cleanly waits for its standby
    // to receive the last WAL.
    AtomicBoolean found = new AtomicBoolean();
    List<Thread> ending = new ArrayList<>();
    for (String node : nodes) {
      ending.add(
          Thread.ofVirtual()
              .start(() -> found.compareAndSet(false, NodeProcesses.end(files(node)))));
    }
    join(ending);
    return found.get();
  }

  static void join(List<Thread> threads) {
    threads.forEach(Await::ended);
  }

  private static Path runDirectory(Path directory) {
    Path run = directory.resolve("run");
    return run.toString().length() <= LONGEST_RUN_DIRECTORY
        ? run
        : Path.of("/tmp", "regent-demo-" + shortName(directory));
  }

  private static String shortName(Path path) {
    return UUID.nameUUIDFromBytes(path.toString().getBytes(StandardCharsets.UTF_8))
        .toString()
        .substring(0, 13);
  }

  /**
   * Returns {@code root}, or a directory in /var/tmp if {@code root} or one of its parents may not
   * be traversed by other users. This matters only if this process runs as root, because PostgreSQL
   * then runs as a different user.
   */
  private static Path reachable(Path root, PostgresBinaries programs, Consumer<String> say) {
    if (!PostgresBinaries.isRoot() || isOpenToOthers(root)) {
      return root;
    }
    Path elsewhere = Path.of("/var/tmp", "regent-demo-" + shortName(root));
    say.accept(
        "user %s cannot access %s, so the files are in %s"
            .formatted(programs.osUser(), root, elsewhere));
    return elsewhere;
  }

  private static boolean isOpenToOthers(Path root) {
    for (Path directory = root; directory != null; directory = directory.getParent()) {
      try {
        if (Files.exists(directory)
            && !Files.getPosixFilePermissions(directory)
                .contains(PosixFilePermission.OTHERS_EXECUTE)) {
          return false;
        }
      } catch (IOException failed) {
        throw new UncheckedIOException("cannot look at " + directory, failed);
      }
    }
    return true;
  }
}
