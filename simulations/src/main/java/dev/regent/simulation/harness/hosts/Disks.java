package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Small file systems in memory, one for each data node, for faults that fill a disk. A sync of such
 * a disk costs nothing, so only those faults have them.
 */
public final class Disks {
  /** What everything is mounted from that is no disk in a file: so a later lab knows it. */
  static final String SOURCE = "regent-lab";

  private static final Path MOUNTS = Path.of("/proc/self/mounts");
  private static final int MEGABYTES = 500;
  private static final String FILE_SIZE = "2G";

  private Disks() {}

  /** Before anything of a node is written. */
  static void mount(ClusterDirectory place, List<NodeId> nodes) throws IOException {
    for (NodeId node : nodes) {
      mount(place.files(node.name()).directory(), MEGABYTES);
    }
  }

  /** Makes a directory a disk of this size. Closing the launcher that uses it unmounts it. */
  public static void mount(Path directory, int megabytes) throws IOException {
    Files.createDirectories(directory);
    Shell.run(
        Topology.words(
            "mount -t tmpfs -o size=%dm,mode=0755 %s %s".formatted(megabytes, SOURCE, directory)));
  }

  /**
   * Disks in files, one for each data node, that can be stalled. Their syncs cost what those of the
   * file's disk cost.
   */
  public static void mountFiles(ClusterDirectory place, List<NodeId> nodes) throws IOException {
    ClusterFiles.claim(place);
    for (NodeId node : nodes) {
      Path directory = place.files(node.name()).directory();
      Path image = place.root().resolve(node.name() + ".disk");
      Files.createDirectories(directory);
      Shell.run(List.of("truncate", "-s", FILE_SIZE, image.toString()));
      Shell.run(List.of("mkfs.ext4", "-q", image.toString()));
      Shell.run(List.of("mount", "-o", "loop", image.toString(), directory.toString()));
    }
  }

  /** From now on whoever writes to a node's disk waits. */
  public static void freeze(ClusterDirectory place, NodeId node) {
    Shell.run(List.of("fsfreeze", "-f", place.files(node.name()).directory().toString()));
  }

  /** Whoever waited goes on. */
  public static void thaw(ClusterDirectory place, NodeId node) {
    Shell.run(List.of("fsfreeze", "-u", place.files(node.name()).directory().toString()));
  }

  /** Whoever waited goes on; nothing where the disk of that node was not stalled. */
  public static void thawIfFrozen(ClusterDirectory place, NodeId node) {
    thawUnder(place.files(node.name()).directory());
  }

  /** Lets go whoever waits for a disk, so that it can be ended; nothing where none is stalled. */
  public static void thawAll(ClusterDirectory place) {
    thawUnder(place.root());
  }

  private static void thawUnder(Path directory) {
    mountsUnder(directory).forEach(Disks::thaw);
  }

  private static List<String> mountsUnder(Path directory) {
    try {
      return under(directory, Files.readAllLines(MOUNTS));
    } catch (IOException unreadable) {
      throw new DrillFailed("cannot read " + MOUNTS, unreadable);
    }
  }

  private static void thaw(String mount) {
    try {
      Shell.run(List.of("fsfreeze", "-u", mount));
    } catch (DrillFailed notFrozen) {
      // As it should be.
    }
  }

  /** All that are under a directory, those of a lab that crashed too. */
  static void unmount(Path root) {
    mountsUnder(root).forEach(mount -> Shell.run(List.of("umount", mount)));
  }

  /** The places in a table of mounts that a lab made under a directory. */
  public static List<String> under(Path root, List<String> mounts) {
    return mounts.stream()
        .map(line -> line.split(" ", -1))
        .filter(words -> words[0].equals(SOURCE) || words[0].startsWith("/dev/loop"))
        .filter(words -> Path.of(words[1]).startsWith(root))
        .map(words -> words[1])
        .toList();
  }
}
