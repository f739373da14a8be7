package dev.regent.agent.container;

import dev.regent.agent.process.Commands;
import dev.regent.agent.process.ProcessStat;
import dev.regent.config.settings.local.ContainerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A container that does nothing by itself and has a server's programs.
 *
 * <p><b>Guarantees.</b> Docker or Podman is asked once in a life of the container, within a
 * deadline. One is entered only if it shares the machine's process numbers and has the server's
 * directories under the machine's paths, so that signals and files need no translation.
 * Thread-safe.
 */
public final class Container {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ContainerSettings settings;
  private final String user;
  private final Path programs;
  private final List<Path> shared;
  private volatile Optional<RunningContainer> known = Optional.empty();

  /**
   * @param user the number of who runs the server
   * @param shared directories that machine and container have under one path
   */
  public Container(ContainerSettings settings, String user, Path programs, List<Path> shared) {
    this.settings = settings;
    this.user = user;
    this.programs = programs;
    this.shared = List.copyOf(shared);
  }

  public String name() {
    return settings.name();
  }

  /** Another one with the same needs. */
  public Container named(String name) {
    return new Container(new ContainerSettings(settings.program(), name), user, programs, shared);
  }

  /**
   * As it runs; one that is stopped is started.
   *
   * @throws ContainerUnfit when it is gone, paused, or not made for Regent
   */
  public RunningContainer running() throws IOException {
    Optional<RunningContainer> alive = known.filter(RunningContainer::isAlive);
    RunningContainer running = alive.isPresent() ? alive.get() : find();
    if (running.cgroups().areFrozen()) {
      throw new ContainerUnfit(
          name(), "is paused: %s unpause %s".formatted(settings.program(), name()));
    }
    return running;
  }

  /** Whether it only sleeps: any other program might start a server at its next start. */
  public boolean isIdle() throws IOException {
    return inspect("{{.Path}}").matches("(.*/)?sleep");
  }

  /** Fields of {@code inspect}, by a template. */
  public String inspect(String template) throws ContainerUnfit {
    try {
      return call(List.of("container", "inspect", "--format", template, name()), LIMIT).strip();
    } catch (IOException failed) {
      throw toBeMade("cannot be inspected (" + failed.getMessage() + ")");
    }
  }

  /** Runs Docker or Podman, and gives what it printed. */
  public String call(List<String> arguments, Duration limit) throws IOException {
    return Commands.output(
        Stream.concat(Stream.of(settings.program()), arguments.stream()).toList(), limit);
  }

  /** In front of a command that a person gives, in any container: run in there as the user. */
  public List<String> exec() {
    List<String> words =
        new ArrayList<>(List.of(settings.program(), "exec", "--interactive", "--user=" + user));
    if (System.getenv().containsKey("PGPASSWORD")) {
      words.add("--env=PGPASSWORD");
    }
    words.add(name());
    return words;
  }

  /** Saves the container's files as an image, without pausing the server in it. */
  public void commit(String image, Duration limit) throws IOException {
    // Docker 29 deprecates --pause in favor of --no-pause, which older versions and Podman lack.
    boolean isNew = call(List.of("commit", "--help"), LIMIT).contains("--no-pause");
    call(List.of("commit", isNew ? "--no-pause" : "--pause=false", name(), image), limit);
  }

  /**
   * Returns the options with which a container that is created from a {@link #commit} of this one
   * belongs to no Compose project. It inherits the labels, and Compose would remove it as an
   * orphan. An inherited label cannot be deleted, but it can be emptied.
   */
  public List<String> leavingCompose() throws IOException {
    String labels = inspect("{{json .Config.Labels}}");
    return Stream.of("com.docker.compose.project", "io.podman.compose.project")
        .filter(label -> labels.contains('"' + label + '"'))
        .map(label -> "--label=" + label + "=")
        .toList();
  }

  /** The arguments that make such a container. */
  public List<String> making(String image, List<String> options) {
    List<String> words =
        new ArrayList<>(List.of("create", "--name=" + name(), "--pid=host", "--network=host"));
    shared.forEach(directory -> words.add("--volume=" + directory + ":" + directory));
    words.addAll(options);
    words.addAll(List.of("--no-healthcheck", "--entrypoint=sleep", image, "infinity"));
    return words;
  }

  /**
   * Changes nothing; empty when it is stopped.
   *
   * @throws ContainerUnfit when it is gone, or not made for Regent
   */
  public Optional<RunningContainer> look() throws IOException {
    if (!isIdle()) {
      throw toBeMade("runs its own entry point (regent adopt --replace-container changes that)");
    }
    Optional<RunningContainer> running = first().map(first -> new RunningContainer(first, user));
    if (running.isPresent()) {
      requireFit(running.get());
    }
    return running;
  }

  private synchronized RunningContainer find() throws IOException {
    known = look();
    if (known.isEmpty()) {
      start();
      known = look();
    }
    return known.orElseThrow(() -> toBeMade("exits as soon as it is started"));
  }

  private Optional<ProcessStat> first() throws ContainerUnfit {
    String pid = inspect("{{.State.Pid}}");
    return pid.matches("\\d+")
        ? ProcessStat.read(Long.parseLong(pid)).filter(ProcessStat::isAlive)
        : Optional.empty();
  }

  private void start() throws ContainerUnfit {
    try {
      call(List.of("start", name()), LIMIT);
    } catch (IOException failed) {
      throw new ContainerUnfit(name(), "does not start: " + failed.getMessage());
    }
  }

  private void requireFit(RunningContainer running) throws IOException {
    if (!running.sharesProcesses()) {
      throw toBeMade("has its own PID namespace");
    }
    for (Path directory : shared) {
      Path inside = running.inside(directory);
      if (!Files.exists(inside) || !Files.isSameFile(inside, directory)) {
        throw toBeMade("lacks this machine's " + directory);
      }
    }
    if (!Files.exists(running.inside(programs), LinkOption.NOFOLLOW_LINKS)) {
      throw toBeMade("has no " + programs + ": its image may be of another major version");
    }
  }

  private ContainerUnfit toBeMade(String why) {
    return new ContainerUnfit(
        name(),
        "%s; create the container that Regent needs with: %s %s"
            .formatted(why, settings.program(), String.join(" ", making("IMAGE", List.of()))));
  }
}
