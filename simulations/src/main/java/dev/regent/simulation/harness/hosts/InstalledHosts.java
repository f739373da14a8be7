package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonStart;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Hosts that each have their own Debian system, on which dpkg has installed Regent. A daemon is
 * started with the command from the package's systemd unit.
 *
 * <p>A host's files are an overlay on a {@link HostImage}. The node's own directories and the
 * passwords are shared with this machine, at the same paths inside and outside the host, because
 * the lab must access them.
 */
public final class InstalledHosts implements DaemonStart {
  private static final String ROOT = "root";
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /**
   * A script that runs a command with a host's overlay as its root. The arguments are {@code ROOT
   * DIRECTORY... -- COMMAND...}, and each {@code DIRECTORY} of this machine is mounted at the same
   * path inside.
   */
  private static final String ENTER =
      """
      set -e
      root=$1
      shift
      mount -t proc proc "$root/proc"
      mount --rbind /dev "$root/dev"
      mount --rbind /sys "$root/sys"
      while [ "$1" != -- ]; do
        mkdir -p "$root$1"
        mount --rbind "$1" "$root$1"
        shift
      done
      shift
      mkdir -p "$root/.outside"
      cd "$root"
      pivot_root . .outside
      umount -l /.outside
      exec env -i --default-signal \\
        PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root \\
        CACHE_DIRECTORY=/var/cache/regent "$@"
      """;

  /** Runs the unit's command, after creating the cache directory as systemd would. */
  private static final String SERVICE =
      "mkdir -p $CACHE_DIRECTORY;"
          + " exec $(sed -n s/^ExecStart=//p /usr/lib/systemd/system/regent.service)";

  private final ClusterPlan plan;

  private InstalledHosts(ClusterPlan plan) {
    this.plan = plan;
  }

  /** Creates the hosts of all nodes. */
  static InstalledHosts make(ClusterPlan plan, HostImage image) throws IOException {
    InstalledHosts hosts = new InstalledHosts(plan);
    ClusterFiles.claim(plan.place());
    for (NodePlan node : plan.nodes()) {
      for (Path shared : hosts.shared(node)) {
        Files.createDirectories(shared);
      }
      hosts.mount(node.id(), image.root());
      hosts.install(node.id(), image.file());
    }
    return hosts;
  }

  private Path directory(NodeId node) {
    return plan.root().resolve("hosts").resolve(node.name());
  }

  private Path root(NodeId node) {
    return directory(node).resolve(ROOT);
  }

  private void mount(NodeId node, Path tree) throws IOException {
    Path directory = directory(node);
    for (String part : List.of(ROOT, "layer", "work")) {
      Files.createDirectories(directory.resolve(part));
    }
    Shell.run(
        List.of(
            "mount",
            "-t",
            "overlay",
            "-o",
            "lowerdir=%s,upperdir=%s,workdir=%s"
                .formatted(tree, directory.resolve("layer"), directory.resolve("work")),
            Disks.SOURCE,
            root(node).toString()));
  }

  /**
   * Installs a package, possibly over a version that is running.
   *
   * @throws dev.regent.simulation.harness.os.DrillFailed with dpkg's output, if it fails
   */
  public void install(NodeId node, Path file) throws IOException {
    Path there = root(node).resolve("tmp").resolve("regent.deb");
    Files.copy(file, there, StandardCopyOption.REPLACE_EXISTING);
    run(node, List.of("dpkg", "--install", "/tmp/regent.deb"));
    Files.delete(there);
  }

  /** Runs a command on the node's host, and returns its output. */
  public String run(NodeId node, List<String> command) {
    return Shell.run(
        "%s on %s".formatted(String.join(" ", command), node),
        inside(plan.node(node), command),
        "",
        LIMIT);
  }

  @Override
  public Process start(NodePlan node) throws IOException {
    configure(node);
    return DaemonStart.logged(node, inside(node, List.of("sh", "-c", SERVICE)));
  }

  /** Copies the configuration to the host's /etc/regent, where an installed node reads it. */
  private void configure(NodePlan node) throws IOException {
    Path to = root(node.id()).resolve("etc").resolve("regent");
    try (Stream<Path> files = Files.list(plan.root())) {
      for (Path file : files.filter(one -> one.toString().endsWith(".conf")).toList()) {
        Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.move(
        to.resolve(node.id() + ".conf"),
        to.resolve("node.conf"),
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** Returns the directories that the host and the lab both see at the same path. */
  private List<Path> shared(NodePlan node) {
    return List.of(node.files().directory(), node.files().run(), plan.secrets());
  }

  private List<String> inside(NodePlan node, List<String> command) {
    List<String> words = new ArrayList<>();
    node.network().ifPresent(name -> words.addAll(List.of("ip", "netns", "exec", name)));
    words.addAll(List.of("setsid", "unshare", "--mount", "sh", "-c", ENTER, "sh"));
    words.add(root(node.id()).toString());
    shared(node).stream().map(Path::toString).forEach(words::add);
    words.add("--");
    words.addAll(command);
    return words;
  }
}
