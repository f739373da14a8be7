package dev.regent.simulation.harness.cluster;

import dev.regent.controller.os.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts a daemon with this JVM's java binary and flags, in a new process session ({@code setsid}).
 *
 * @param classPath the build that the daemon runs
 * @param archive the JVM flag that uses or creates the class-data archive
 */
public record DaemonCommand(String classPath, Optional<String> archive) implements DaemonStart {
  /**
   * The JVM flags that the {@code regent} script gives a daemon. A daemon that is started here
   * always gets them, whatever flags this process has. Without them, it spends most of its first
   * minute compiling code that need not be fast.
   */
  private static final List<String> SMALL =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-Xss512k",
          "-Xmx64m",
          "-Xmn8m",
          "-XX:+ExitOnOutOfMemoryError",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:ArchiveRelocationMode=0",
          "-XX:AsyncDeflationInterval=60000",
          "-XX:MetaspaceSize=128m",
          "-XX:SweeperThreshold=90",
          "-XX:TrimNativeHeapInterval=30000",
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=inline,sun.security.util.math.intpoly.IntegerPolynomial1305::*",
          "-Djdk.reflect.useNativeAccessorOnly=true");

  private static final String MAIN = "dev.regent.agent.cli.Main";

  /** Flags that concern only this JVM: debuggers, agents, ports and its initial heap size. */
  private static final List<String> NOT_INHERITED =
      List.of(
          "-agentlib",
          "-agentpath",
          "-javaagent",
          "-Xrun",
          "-Xdebug",
          "-Dsurefire",
          "-Dcom.sun",
          "-Xms");

  /** The system property that names a class-data archive of the classes in {@link #ownJars}. */
  public static final String ARCHIVE = "regent.daemon.archive";

  /**
   * Returns a command that runs the daemon from this JVM's class path. The jars are moved to the
   * front, because a class-data archive cannot cover directories.
   */
  public static DaemonCommand own(Optional<String> archive) {
    return new DaemonCommand(
        Stream.concat(ownClassPath(true), ownClassPath(false))
            .collect(Collectors.joining(File.pathSeparator)),
        archive.or(() ->
            Optional.ofNullable(System.getProperty(ARCHIVE)).map(ClassArchive.LAUNCHER::concat)));
  }

  public static String ownJars() {
    return ownClassPath(true).collect(Collectors.joining(File.pathSeparator));
  }

  private static Stream<String> ownClassPath(boolean jars) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> entry.endsWith(".jar") == jars);
  }

  /** The flags of this JVM. */
  static List<String> ownFlags() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments();
  }

  /**
   * Starts the daemon in a new session, so that Ctrl-C reaches only this process, which then stops
   * the nodes.
   */
  @Override
  public Process start(NodePlan node) throws IOException {
    Path configuration = node.files().configuration();
    return DaemonStart.logged(node, of(node.network(), List.of(), daemon(configuration)));
  }

  /** Returns the words that run Regent's command line; its arguments follow them. */
  public List<String> commandLine() {
    return of(Optional.empty(), List.of(), List.of(MAIN));
  }

  /** Returns the main class and the arguments of a daemon. */
  public static List<String> daemon(Path configuration) {
    return List.of(MAIN, "node", "--config", configuration.toString());
  }

  /**
   * Returns the complete command.
   *
   * @param network the network namespace to run in, or empty for this machine's own
   * @param more additional flags, which override a daemon's usual ones
   * @param main the main class and its arguments
   */
  public List<String> of(Optional<String> network, List<String> more, List<String> main) {
    List<String> command = new ArrayList<>();
    network.ifPresent(name -> command.addAll(List.of("ip", "netns", "exec", name)));
    command.add("setsid");
    command.add(ChildJvm.program("java"));
    command.addAll(flags(ownFlags()));
    command.addAll(more);
    command.addAll(List.of("-cp", classPath));
    command.addAll(main);
    return command;
  }

  List<String> flags(List<String> own) {
    return Stream.concat(
            own.stream()
                .filter(flag -> NOT_INHERITED.stream().noneMatch(flag::startsWith))
                .filter(flag -> !ClassArchive.isFlag(flag)),
            Stream.concat(SMALL.stream(), archive.stream()))
        .toList();
  }
}
