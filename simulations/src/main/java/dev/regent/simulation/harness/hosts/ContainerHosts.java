package dev.regent.simulation.harness.hosts;

import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ShutdownHook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Machines that each run one container of Regent's image, with the capabilities and volumes of the
 * example {@code compose.yaml}. A container has the name of its node.
 */
public final class ContainerHosts implements Launcher {
  private static final int DISK_MEGABYTES = 1000;

  /**
   * The script that creates a container. It requests only those capabilities that this machine's
   * root has, because a container cannot have others.
   */
  static final String CREATE =
      """
      set -e
      cd '%s'
      mkdir -p etc state data log
      capabilities=$(setpriv --dump | grep '^Capability bounding' |
        grep -owE 'net_admin|net_raw|ipc_lock|sys_nice|sys_resource|sys_ptrace' | paste -sd,)
      podman create --pull never --name %s --network ns:/run/netns/%s --stop-timeout 120 \
      --cap-add "${capabilities^^}" --tmpfs /run/regent --volume "$PWD/etc:/etc/regent:ro" \
      --volume "$PWD/state:/var/lib/regent" --volume "$PWD/data:/var/lib/postgresql/regent" \
      --volume "$PWD/log:/var/log/regent" --volume "$PWD/machine-id:/etc/machine-id:ro" regent
      """;

  private final Network network;
  private final Path directory;
  private final Map<NodeId, Long> inits = new ConcurrentHashMap<>();
  private final ShutdownHook hook;

  private ContainerHosts(Topology topology, Path directory) {
    this.network = new Network(topology);
    this.directory = directory;
    this.hook = ShutdownHook.watch(this::remove);
  }

  /**
   * Creates a container for each node of the topology, but does not start it.
   *
   * @param directory a directory in which {@link Podman} is installed with the image {@code
   *     regent}. The nodes' disks are created there too.
   */
  public static ContainerHosts create(Topology topology, Path directory) throws IOException {
    Network.check();
    Network.remove(topology.id());
    ContainerHosts hosts = new ContainerHosts(topology, directory);
    try {
      hosts.network.build();
      for (Host host : topology.nodes()) {
        Path disk = hosts.disk(new NodeId(host.name()));
        Disks.mount(disk, DISK_MEGABYTES);
        Files.writeString(
            disk.resolve("machine-id"), UUID.randomUUID().toString().replace("-", "") + "\n");
        Podman.run(directory, CREATE.formatted(disk, host.name(), topology.namespace(host.name())));
      }
      return hosts;
    } catch (IOException | RuntimeException failed) {
      hosts.close();
      throw failed;
    }
  }

  /** Returns the directory with a container's volumes: etc, state, data and log. */
  public Path disk(NodeId node) {
    return directory.resolve(node.name());
  }

  /** Runs a command of Podman's, such as {@code pause}, on a node's container. */
  public String podman(String command, NodeId node) {
    return Podman.run(directory, "podman %s %s".formatted(command, node)).strip();
  }

  @Override
  public void powerOn(NodeId node) {
    // Podman ignores a start until it has noticed the end of the container's processes.
    Await.result(
        WAIT_LIMIT,
        "the container of %s has ended".formatted(node),
        () -> podman("inspect --format {{.State.Running}}", node),
        "false"::equals);
    podman("start", node);
    inits.put(node, Long.parseLong(podman("inspect --format {{.State.Pid}}", node)));
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public Optional<Long> init(NodeId node) {
    return Optional.ofNullable(inits.get(node))
        .filter(pid -> ProcessStat.read(pid).filter(ProcessStat::isAlive).isPresent());
  }

  @Override
  public List<String> shell(NodeId node) {
    return List.of(directory + "/bin/podman", "exec", "--interactive", node.name(), "bash", "-c");
  }

  @Override
  public String recentLogs(NodeId node) {
    return podman("logs --tail 60", node);
  }

  private void remove() {
    Podman.run(directory, "podman rm --all --force --time 0");
    Network.remove(network.topology().id());
    Disks.unmount(directory);
  }

  @Override
  public void close() {
    hook.close();
  }
}
