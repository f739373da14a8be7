package dev.regent.simulation.harness.hosts;

import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.regex.Pattern;

/**
 * Simulated machines, each in its own network namespace, that run Regent: from the checkout ({@link
 * CheckoutHosts}), from the package under systemd ({@link SystemdHosts}), or from the container
 * image ({@link ContainerHosts}).
 *
 * <p>Each machine has its own processes and mounts. Its process 1 restarts the daemon. {@link
 * LaunchedCluster} lets a test inject the same faults into any of the three kinds.
 */
public interface Launcher extends AutoCloseable {
  /** The time after which a command is killed. */
  Duration COMMAND_LIMIT = Duration.ofMinutes(10);

  /**
   * How long a command is repeated while waiting for its result. The property {@code
   * regent.wait.minutes} can shorten this, which helps while writing a test.
   */
  Duration WAIT_LIMIT = Duration.ofMinutes(Long.getLong("regent.wait.minutes", 5));

  Network network();

  /**
   * Returns the PID of a machine's process 1 as seen from outside the machine, or nothing if the
   * machine is off.
   */
  Optional<Long> init(NodeId node);

  /** Starts a machine that is off. */
  void powerOn(NodeId node) throws IOException;

  /** Returns the words that run a shell command as root on a machine. The command follows them. */
  List<String> shell(NodeId node);

  /** Returns the last lines of a running machine's logs. */
  String recentLogs(NodeId node);

  /** Switches all machines off and removes the network. */
  @Override
  void close();

  /** Returns {@link #init} of a machine that must be running. */
  default long runningInit(NodeId node) {
    return init(node).orElseThrow(() -> new DrillFailed(node + " is off"));
  }

  default String address(NodeId node) {
    return network().topology().host(node.name()).address();
  }

  /** Returns the path by which this process reaches a file of a running machine. */
  default Path file(NodeId node, String path) {
    return Path.of("/proc", Long.toString(runningInit(node)), "root", path);
  }

  /** Returns a factory of threads whose sockets are on a machine or a client of the topology. */
  default ThreadFactory threads(String host) {
    return NetworkNamespaces.threads(network().topology().namespace(host));
  }

  /** Returns a machine's processes whose command line contains a match of the pattern. */
  default List<Long> processes(NodeId node, String pattern) {
    Pattern wanted = Pattern.compile(pattern);
    return network().processes(node.name()).stream()
        .filter(pid ->
            wanted.matcher(ProcessStat.commandLine(pid).orElse("").replace('\0', ' ')).find())
        .toList();
  }

  /** Runs a shell command as root on a machine, and returns its output. It must succeed. */
  default String run(NodeId node, String command) {
    return run(node, command, "");
  }

  /** Runs a shell command with this standard input. */
  default String run(NodeId node, String command, String input) {
    return Shell.run(command + " on " + node, words(node, command), input, COMMAND_LIMIT);
  }

  /** Runs a shell command that may fail. */
  default Shell.Result attempt(NodeId node, String command) {
    return Shell.attempt(command + " on " + node, words(node, command), "", COMMAND_LIMIT);
  }

  /** Writes a file on a machine. */
  default void write(NodeId node, String path, String text) {
    run(node, "cat >" + path, text);
  }

  /** Repeats a shell command until it succeeds, and returns its output. */
  default String await(NodeId node, String command) {
    return Await.result(
            WAIT_LIMIT,
            "%s succeeds on %s".formatted(command, node),
            () -> attempt(node, command),
            result -> result.code() == 0)
        .output();
  }

  /**
   * Repeats a shell command until its output has a match of the pattern, and returns that output.
   */
  default String awaitOutput(NodeId node, String command, String pattern) {
    return Await.result(
        WAIT_LIMIT,
        "%s prints %s on %s".formatted(command, pattern, node),
        () -> attempt(node, command).output(),
        Pattern.compile(pattern, Pattern.MULTILINE).asPredicate());
  }

  private List<String> words(NodeId node, String command) {
    List<String> words = new ArrayList<>(shell(node));
    words.add(command);
    return words;
  }
}
