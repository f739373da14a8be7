package dev.regent.simulation.harness.hosts;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.ShutdownHook;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulated machines that run this machine's programs, with Regent from the checkout as the command
 * {@code regent}. The topology's client hosts are booted as such machines too, and not only its
 * nodes.
 *
 * <p>Each machine has its own {@code /run}, and its own disk at {@link #DISK}, where commands start
 * and where {@code node.conf} is. Its daemon is started only after {@link #enableDaemon}.
 */
public final class CheckoutHosts implements Launcher {
  public static final String DISK = "/run/disk";

  /**
   * A script that gives a machine the directories of an installed Regent, and hides the PostgreSQL
   * servers of the real machine.
   */
  public static final String AS_INSTALLED =
      """
      set -e
      mkdir -p lib/regent lib/haproxy log state
      mount -t tmpfs -o mode=755 tmpfs /var/log
      mkdir /var/log/regent
      mount --bind log /var/log/regent
      mount --bind lib /var/lib
      mount --bind state /var/lib/regent
      [ ! -d /etc/postgresql ] || mount -t tmpfs tmpfs /etc/postgresql
      """;

  private static final String ENABLED = "enabled";
  private static final String ENVIRONMENT =
      ("env -i -C %s --default-signal PATH=%1$s/bin:%2$s/usr/sbin:/usr/bin:/sbin:/bin"
              + " HOME=%1$s LANG=C.UTF-8 REGENT_CONFIG=%1$s/node.conf")
          .formatted(DISK, fetchedPrograms());

  /**
   * Prepares the mounts, and then restarts the daemon as a service manager would. The arguments are
   * the JDK and, optionally, an image whose /usr and /etc hide this machine's.
   */
  private static final String INIT =
      """
      set -e
      if [ "$1" ]; then
        mkdir -p image/usr image/usr.work image/etc image/etc.work
        mount -t overlay -o "lowerdir=$1/usr,upperdir=image/usr,workdir=image/usr.work" \
        overlay image/usr
        mount -t overlay -o "lowerdir=$1/etc:/etc,upperdir=image/etc,workdir=image/etc.work" \
        overlay /etc
        mkdir -p "image$0"
        mount --bind "$0" "image$0"
        mount --rbind image/usr /usr
      fi
      mount -t tmpfs -o mode=755 tmpfs /run
      mount -t tmpfs -o mode=1777 tmpfs /dev/shm
      install -d -o postgres /run/postgresql
      # Debian's /usr/bin/psql is a Perl script, which takes longer than most queries.
      for psql in /usr/lib/postgresql/*/bin/psql; do [ ! -x "$psql" ] || ln -sf "$psql" bin; done
      mkdir -p %1$s keepalived
      mount --bind . %1$s
      [ ! -e /etc/keepalived/keepalived.config-opts ] || cp /etc/keepalived/*-opts keepalived
      [ ! -d /etc/keepalived ] || mount --bind keepalived /etc/keepalived
      exec %2$s bash -c '
        mkfifo /run/silent
        : >/run/booted
        while :; do
          [ ! -e %3$s ] || regent node >>daemon.log 2>&1
          read -t 0.2 <>/run/silent # pauses without starting a process
        done'
      """
          .formatted(DISK, ENVIRONMENT, ENABLED);

  private final Network network;
  private final Path directory;
  private final Optional<Path> image;
  private final Map<NodeId, Process> machines = new ConcurrentHashMap<>();
  private final ShutdownHook hook;

  private CheckoutHosts(Topology topology, Path directory, Optional<Path> image) {
    this.network = new Network(topology);
    this.image = image;
    this.directory = directory;
    this.hook = ShutdownHook.watch(() -> Network.remove(topology.id()));
  }

  /**
   * Boots a machine for each host of the topology.
   *
   * @param directory an empty directory for their disks
   * @throws CannotStart if this machine lacks something that is needed
   */
  public static CheckoutHosts boot(Topology topology, Path directory) throws IOException {
    return boot(topology, directory, Optional.empty());
  }

  /**
   * Boots machines that run the programs of a Debian 13 image instead of this machine's, including
   * Patroni and its tools.
   */
  public static CheckoutHosts bootWithPatroni(
      Topology topology, Path directory, Consumer<String> say) throws IOException {
    return boot(topology, directory, Optional.of(HostImage.withPatroni(say)));
  }

  private static CheckoutHosts boot(Topology topology, Path directory, Optional<Path> image)
      throws IOException {
    Network.check();
    Network.remove(topology.id());
    CheckoutHosts hosts = new CheckoutHosts(topology, directory, image);
    try {
      hosts.network.build();
      for (Host host : topology.hosts()) {
        hosts.makeDisk(new NodeId(host.name()));
        hosts.powerOn(new NodeId(host.name()));
      }
      return hosts;
    } catch (IOException | RuntimeException failed) {
      hosts.close();
      throw failed;
    }
  }

  /**
   * Returns the entries of PATH that are under /var/cache/regent, each followed by a colon. A test
   * run can put newer versions of programs such as PgBouncer there.
   */
  private static String fetchedPrograms() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .filter(entry -> entry.startsWith("/var/cache/regent/"))
        .map(entry -> entry + ":")
        .collect(Collectors.joining());
  }

  private void makeDisk(NodeId node) throws IOException {
    Path regent = Files.createDirectories(disk(node).resolve("bin")).resolve("regent");
    Files.writeString(
        regent,
        DaemonCommand.own(Optional.empty()).commandLine().stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" ", "#!/bin/sh\nexec ", " \"$@\"\n")));
    Files.setPosixFilePermissions(regent, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Returns the path of a machine's disk outside that machine. */
  public Path disk(NodeId node) {
    return directory.resolve(node.name());
  }

  @Override
  public void powerOn(NodeId node) throws IOException {
    Path console = disk(node).resolve("console.log");
    String namespace = network.topology().namespace(node.name());
    List<String> command =
        new ArrayList<>(List.of("setsid", "nsenter", "--net=/run/netns/" + namespace));
    command.addAll(Topology.words("unshare --pid --fork --mount-proc --ipc sh -c"));
    command.addAll(
        List.of(INIT, System.getProperty("java.home"), image.map(Path::toString).orElse("")));
    Process machine =
        new ProcessBuilder(command)
            .directory(disk(node).toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(console.toFile()))
            .start();
    machines.put(node, machine);
    Await.holds(WAIT_LIMIT, () -> hasBooted(node) || !machine.isAlive());
    if (!hasBooted(node)) {
      throw new CannotStart("%s did not boot: %s".formatted(node, Files.readString(console)));
    }
  }

  private boolean hasBooted(NodeId node) {
    return init(node)
        .filter(pid -> Files.exists(Path.of("/proc/" + pid, "root/run/booted")))
        .isPresent();
  }

  /** Starts a machine's daemon, now and whenever it ends. */
  public void enableDaemon(NodeId node) {
    run(node, ": >" + ENABLED);
  }

  /** Lets a machine's daemon stay down after it has ended. */
  public void disableDaemon(NodeId node) {
    run(node, "rm -f " + ENABLED);
  }

  /**
   * Starts a program in the background. Its output goes to NAME.log and its PID to NAME.pid, both
   * on the machine's disk.
   */
  public void start(NodeId node, String name, String command) {
    run(node, "setsid %s </dev/null >>%s.log 2>&1 & echo $! >%2$s.pid".formatted(command, name));
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public Optional<Long> init(NodeId node) {
    return Optional.ofNullable(machines.get(node))
        .filter(Process::isAlive)
        .flatMap(machine -> machine.children().findFirst())
        .map(ProcessHandle::pid);
  }

  @Override
  public List<String> shell(NodeId node) {
    return Topology.words(
        "nsenter -m -i -n -p -t %d %s bash -c".formatted(runningInit(node), ENVIRONMENT));
  }

  @Override
  public String recentLogs(NodeId node) {
    return attempt(node, "shopt -s nullglob; tail -n 30 *.log log/*.log").output();
  }

  @Override
  public void close() {
    hook.close();
  }
}
