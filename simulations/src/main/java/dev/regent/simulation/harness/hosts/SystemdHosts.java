package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.os.ShutdownHook;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Debian machines that boot with a real systemd as process 1, on the lab's network.
 *
 * <p>Each machine has its own namespaces and control group, and its disk is an overlay of a {@link
 * HostImage}. The network has no route to anywhere else. All machines share this machine's kernel,
 * so a power cut kills their processes but does not empty the page cache. They also share the
 * directory {@code /srv/shared}, as if it were mounted from a file server, and can run the versions
 * of PostgreSQL and the newest programs that the scripts in {@code .ci} have fetched.
 */
public final class SystemdHosts implements Launcher {
  /** Drops the capabilities with which a machine could affect the shared kernel. */
  private static final String CONFINED =
      "setpriv --bounding-set=-sys_time,-sys_module,-sys_rawio,-mknod,-syslog,-wake_alarm,"
          + "-block_suspend,-mac_admin,-mac_override,-audit_control,-audit_read,-bpf,-perfmon";

  /** Moves the shell into the control group {@code $0}, and runs its arguments. */
  private static final String IN_GROUP =
      "mkdir -p \"$0\" && echo 0 >\"$0/cgroup.procs\" && exec \"$@\"";

  /**
   * Prepares the file systems and becomes systemd. The arguments are the host name and the image.
   */
  private static final String INIT =
      """
      set -e
      mount -t overlay -o "lowerdir=$1,upperdir=disk,workdir=work" overlay root
      cd root
      mount -t proc proc proc
      for path in proc/sys proc/sysrq-trigger proc/irq proc/bus proc/fs proc/acpi; do
        [ ! -e $path ] || mount --bind -o ro $path $path
      done
      mount -t sysfs -o ro sysfs sys
      mount -t cgroup2 cgroup2 sys/fs/cgroup
      mount -t tmpfs -o mode=755 tmpfs run
      mount -t tmpfs -o mode=755 tmpfs dev
      cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
      mkdir dev/pts dev/shm
      mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
      ln -s pts/ptmx dev/ptmx
      cat /proc/sys/kernel/random/uuid >run/boot_id
      mount --bind -o ro run/boot_id proc/sys/kernel/random/boot_id
      mkdir -p srv/shared ../../shared
      mount --bind ../../shared srv/shared
      versions=${REGENT_POSTGRESQL_ROOTS:-/var/cache/regent/postgresql}
      for fetched in "$versions" /var/cache/regent/newest; do
        [ ! -d "$fetched" ] || mount --bind --mkdir -o ro "$fetched" ".$fetched"
      done
      for volume in ../volumes/*; do
        [ ! -d "$volume" ] || mount --bind --mkdir "$volume" ".$(basename "$volume" | tr + /)"
      done
      hostname "$0"
      pivot_root . .
      umount -l .
      cd /
      exec env -i --default-signal container=other %s /usr/lib/systemd/systemd
      """
          .formatted(CONFINED);

  /** Takes the link down during a shutdown, at the point where a network manager would. */
  private static final String LINK_UNIT =
      """
      [Unit]
      Before=network.target network-online.target
      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStop=ip link set eth0 down
      """;

  private static final Duration SLOW_BOOT = Duration.ofMinutes(2);

  /** Makes a daemon that is still starting write the stacks of its threads to systemd's journal. */
  private static final String DUMP_THREADS =
      "[ $(systemctl show -P SubState regent) != start ]"
          + " || kill -QUIT $(systemctl show -P MainPID regent)";

  private static final int VOLUME_MEGABYTES = 8192;

  private final Network network;
  private final Path directory;
  private final Path image;
  private final Path groups;
  private final Map<NodeId, Process> machines = new ConcurrentHashMap<>();
  private final ShutdownHook hook;

  private SystemdHosts(Topology topology, Path directory, Path image) {
    this.network = new Network(topology);
    this.directory = directory;
    this.image = image;
    String mounted = Shell.run(Topology.words("findmnt -nft cgroup2 -o TARGET")).strip();
    // The PID makes the name unique, because two parts of one test suite can run at the same time.
    this.groups = Path.of(mounted, "regent-" + topology.id() + "-" + ProcessHandle.current().pid());
    this.hook = ShutdownHook.watch(this::remove);
  }

  /**
   * Boots a machine for each node of the topology.
   *
   * @param directory an empty directory for their disks
   * @throws CannotStart if this machine lacks something that is needed
   */
  public static SystemdHosts boot(Topology topology, Path directory, Consumer<String> say)
      throws IOException {
    return boot(topology, directory, HostImage.NEWEST, say);
  }

  /**
   * Boots machines with the given release of Debian, 12 or 13, and with that release's PostgreSQL.
   */
  public static SystemdHosts boot(
      Topology topology, Path directory, String release, Consumer<String> say) throws IOException {
    Network.check();
    return boot(topology, directory, HostImage.withSystemd(release, say));
  }

  /**
   * Boots machines with Ansible, SSH, rpm and firewalld installed. SSH and firewalld are running.
   */
  public static SystemdHosts bootWithAdministrationTools(
      Topology topology, Path directory, Consumer<String> say) throws IOException {
    Network.check();
    return boot(topology, directory, HostImage.withAdministrationTools(say));
  }

  /**
   * Boots machines with PgBouncer and psycopg installed. Debian's own PgBouncer service is running.
   */
  public static SystemdHosts bootWithPgBouncer(
      Topology topology, Path directory, Consumer<String> say) throws IOException {
    Network.check();
    return boot(topology, directory, HostImage.withPgBouncer(say));
  }

  private static SystemdHosts boot(Topology topology, Path directory, Path image)
      throws IOException {
    SystemdHosts hosts = new SystemdHosts(topology, directory, image);
    try {
      hosts.removeMachines();
      hosts.network.build();
      for (Host host : topology.nodes()) {
        hosts.makeDisk(new NodeId(host.name()));
        hosts.powerOn(new NodeId(host.name()));
      }
      return hosts;
    } catch (IOException | RuntimeException failed) {
      hosts.close();
      throw failed;
    }
  }

  private void makeDisk(NodeId node) throws IOException {
    Path home = directory.resolve(node.name());
    Path etc = home.resolve("disk/etc");
    Path wanted = Files.createDirectories(etc.resolve("systemd/system/multi-user.target.wants"));
    Files.createDirectories(home.resolve("work"));
    Files.createDirectories(home.resolve("root"));
    Files.writeString(
        etc.resolve("machine-id"), UUID.randomUUID().toString().replace("-", "") + "\n");
    Files.writeString(etc.resolve("hostname"), node.name() + "\n");
    Files.writeString(etc.resolve("hosts"), "127.0.0.1 localhost\n127.0.1.1 " + node.name() + "\n");
    Files.writeString(wanted.resolveSibling("link.service"), LINK_UNIT);
    Files.createSymbolicLink(wanted.resolve("link.service"), Path.of("../link.service"));
    HostImage.declarePgBouncerFixed(home.resolve("disk"));
  }

  @Override
  public Network network() {
    return network;
  }

  /** Starts a machine that is off, and waits until systemd accepts commands. */
  @Override
  public void powerOn(NodeId node) throws IOException {
    start(node);
    awaitBoot(node);
  }

  private void start(NodeId node) throws IOException {
    String namespace = network.topology().namespace(node.name());
    removeGroups(group(node));
    network.forgetVip(node.name());
    network.setCarrier(node.name(), true);
    Shell.run(List.of("ip", "-n", namespace, "link", "set", Topology.DEVICE, "up"));
    List<String> command =
        new ArrayList<>(List.of("setsid", "nsenter", "--net=/run/netns/" + namespace));
    command.addAll(Topology.words("unshare --pid --fork --mount --uts --ipc"));
    command.addAll(List.of("sh", "-c", IN_GROUP, group(node).toString()));
    command.addAll(List.of("unshare", "--cgroup", "sh", "-c", INIT, node.name(), image.toString()));
    machines.put(
        node,
        new ProcessBuilder(command)
            .directory(directory.resolve(node.name()).toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(console(node).toFile()))
            .start());
  }

  private void awaitBoot(NodeId node) throws IOException {
    // Wait until systemd has moved itself into init.scope. Before that, the machine's root
    // directory may still be that of the real machine.
    Path scope = group(node).resolve("init.scope");
    Await.holds(COMMAND_LIMIT, () -> Files.exists(scope) || !machine(node).isAlive());
    if (!Files.exists(scope)) {
      throw new CannotStart("%s did not boot: %s".formatted(node, Files.readString(console(node))));
    }
    Executor later = CompletableFuture.delayedExecutor(SLOW_BOOT.toSeconds(), TimeUnit.SECONDS);
    var dump = CompletableFuture.runAsync(() -> run(node, DUMP_THREADS), later);
    try {
      await(node, "systemctl is-system-running | grep -qxE 'running|degraded'");
    } finally {
      dump.cancel(false);
    }
  }

  /** Reboots these machines at the same time, each with an orderly shutdown. */
  public void reboot(List<NodeId> nodes) throws IOException {
    // Send systemd's reboot signal from outside, because a command on the machine may be killed by
    // the shutdown that it starts.
    List<String> command = new ArrayList<>(List.of("bash", "-c", "kill -s RTMIN+5 \"$@\"", "kill"));
    nodes.forEach(node -> command.add(Long.toString(runningInit(node))));
    Shell.run(command);
    nodes.forEach(this::awaitOff);
    for (NodeId node : nodes) {
      start(node);
    }
    for (NodeId node : nodes) {
      awaitBoot(node);
    }
  }

  /**
   * Gives these machines an empty volume at each path, for the user postgres, and reboots them.
   * Each volume is a file system in memory that keeps its contents through reboots and power cuts.
   */
  public void addVolumes(List<NodeId> nodes, String... paths) throws IOException {
    for (NodeId node : nodes) {
      for (String path : paths) {
        Disks.mount(
            directory.resolve(node.name(), "volumes", path.replace('/', '+')), VOLUME_MEGABYTES);
      }
    }
    reboot(nodes);
    String claim = "install -d -o postgres -g postgres -m 700 " + String.join(" ", paths);
    nodes.forEach(node -> run(node, claim));
  }

  /** Cuts a machine's power: it falls silent, and then all its processes are killed. */
  public void cutPower(NodeId node) {
    network.setCarrier(node.name(), false);
    Signals.kill(runningInit(node));
    awaitOff(node);
  }

  /** Destroys a machine with its volumes, and boots a new one with the same name and address. */
  public void replace(NodeId node) throws IOException {
    cutPower(node);
    Disks.unmount(directory.resolve(node.name()));
    ClusterFiles.deleteTree(directory.resolve(node.name()));
    makeDisk(node);
    powerOn(node);
  }

  private void awaitOff(NodeId node) {
    Await.until(
        COMMAND_LIMIT,
        node + " is off",
        () -> {
          thawCommands(node);
          return !machine(node).isAlive();
        });
  }

  /**
   * Resumes the commands that are still running on a machine. At the end of a shutdown, systemd
   * stops all processes for a moment. A running command's nsenter then stops itself too, and the
   * machine cannot end until nsenter has continued and reaped that command.
   */
  private void thawCommands(NodeId node) {
    Path members = group(node).resolve("shell/cgroup.procs");
    try {
      if (Files.exists(members)) {
        Files.readAllLines(members).forEach(pid -> Signals.thaw(Long.parseLong(pid)));
      }
    } catch (IOException failed) {
      // The control group disappears when the machine ends.
      if (Files.exists(members)) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  @Override
  public List<String> shell(NodeId node) {
    List<String> words = new ArrayList<>(List.of("sh", "-c", IN_GROUP, group(node) + "/shell"));
    words.addAll(Topology.words("nsenter -m -u -i -n -p -C -t " + runningInit(node)));
    words.addAll(Topology.words(CONFINED + " env -i -C /root HOME=/root USER=root LANG=C.UTF-8"));
    words.addAll(List.of("PATH=/usr/sbin:/usr/bin", "bash", "-c"));
    return words;
  }

  /** Copies a file into root's home directory on a machine. */
  public void copy(Path file, NodeId node, String name) throws IOException {
    Files.copy(file, file(node, "/root/" + name), StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public String recentLogs(NodeId node) {
    String command =
        """
        journalctl -q -o cat -u regent | sed -n '/^Full thread dump/,/^JNI global refs/p'
        journalctl -q -o cat -u regent -n 60
        tail -n 20 /var/log/regent/*.log
        """;
    return attempt(node, command).output();
  }

  @Override
  public Optional<Long> init(NodeId node) {
    return Optional.ofNullable(machines.get(node))
        .filter(Process::isAlive)
        .flatMap(machine -> machine.children().findFirst())
        .map(ProcessHandle::pid);
  }

  private Process machine(NodeId node) {
    return Objects.requireNonNull(machines.get(node));
  }

  private Path group(NodeId node) {
    return groups.resolve(node.name());
  }

  private Path console(NodeId node) {
    return directory.resolve(node.name()).resolve("console");
  }

  /**
   * Removes a control group with its children. It retries, because a group stays busy for a moment
   * after its last process has ended.
   */
  private static void removeGroups(Path top) {
    String remove = "[ ! -d \"$0\" ] || find \"$0\" -depth -type d -delete 2>&1 || true";
    Await.until(
        Duration.ofMinutes(1),
        "the control group %s is removed".formatted(top),
        () -> Shell.run(List.of("sh", "-c", remove, top.toString())).isEmpty());
  }

  /**
   * Removes the machines and the network. The disks stay mounted, because a test may mount them
   * before the machines boot.
   */
  private void removeMachines() {
    Network.remove(network.topology().id());
    removeGroups(groups);
  }

  private void remove() {
    removeMachines();
    Disks.unmount(directory);
  }

  /** Switches all machines off and removes the network. The caller deletes the disks. */
  @Override
  public void close() {
    hook.close();
  }
}
