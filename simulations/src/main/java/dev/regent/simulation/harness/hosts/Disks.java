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
 * Gives a node its own file system, for example for faults that fill or stall a disk. Nodes do not
 * get one by default, because an fsync in memory takes no time and is therefore unrealistic.
 */
public final class Disks {
  /**
   * The source name in the mount table of the tests' tmpfs and overlay mounts. A later run
   * recognizes leftover mounts by this name.
   */
  static final String SOURCE = "regent-lab";

  private static final Path MOUNTS = Path.of("/proc/self/mounts");
  private static final int MEGABYTES = 500;
  private static final String FILE_SIZE = "2G";

  private Disks() {}

  /** Mounts a small disk for each node. Call it before any of the nodes' files are written. */
  static void mount(ClusterDirectory place, List<NodeId> nodes) throws IOException {
    for (NodeId node : nodes) {
      mount(place.files(node.name()).directory(), MEGABYTES);
    }
  }

  /**
   * Mounts a tmpfs of this size on the directory. {@link SystemdHosts} and {@link ContainerHosts}
   * unmount it when they are closed, if it is inside their directory.
   */
  public static void mount(Path directory, int megabytes) throws IOException {
    Files.createDirectories(directory);
    Shell.run(
        Topology.words(
            "mount -t tmpfs -o size=%dm,mode=0755 %s %s".formatted(megabytes, SOURCE, directory)));
  }

  /**
   * Mounts a file-backed disk, which can be stalled, for each data node. An fsync costs as much as
   * on the disk that holds the file.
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

  /** Blocks all writes to the node's disk. */
  public static void freeze(ClusterDirectory place, NodeId node) {
    Shell.run(List.of("fsfreeze", "-f", place.files(node.name()).directory().toString()));
  }

  /** Unblocks writes to the node's disk. */
  public static void thaw(ClusterDirectory place, NodeId node) {
    Shell.run(List.of("fsfreeze", "-u", place.files(node.name()).directory().toString()));
  }

  /** Unblocks writes to the node's disk. Does nothing if the disk is not stalled. */
  public static void thawIfFrozen(ClusterDirectory place, NodeId node) {
    thawUnder(place.files(node.name()).directory());
  }

  /** Unblocks all stalled disks, so that the processes that wait for them can be stopped. */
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
      // The disk was not frozen, which is the desired state.
    }
  }

  /** Unmounts all lab disks under a directory, including those of a lab that crashed. */
  static void unmount(Path root) {
    mountsUnder(root).forEach(mount -> Shell.run(List.of("umount", mount)));
  }

  /**
   * Returns the mount points of the lab's disks under a directory, given the lines of a mount
   * table.
   */
  public static List<String> under(Path root, List<String> mounts) {
    return mounts.stream()
        .map(line -> line.split(" ", -1))
        .filter(words -> words[0].equals(SOURCE) || words[0].startsWith("/dev/loop"))
        .filter(words -> Path.of(words[1]).startsWith(root))
        .map(words -> words[1])
        .toList();
  }
}
