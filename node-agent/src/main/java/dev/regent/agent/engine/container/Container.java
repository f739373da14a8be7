package dev.regent.agent.engine.container;

import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.linux.process.ProcessStat;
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
 * A container that provides a server's binaries. Its own process only sleeps, and Regent starts the
 * server inside it. This class is thread-safe.
 *
 * <p>Docker or Podman is asked for the container's process only once for each run of the container,
 * and every call has a timeout. A container is entered only if it shares the host's PID namespace
 * and has the server's directories at the host's paths, so that PIDs and paths need no translation.
 */
public final class Container {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ContainerSettings settings;
  private final String user;
  private final Path programs;
  private final List<Path> shared;
  private volatile Optional<RunningContainer> known = Optional.empty();

  /**
   * Describes a container.
   *
   * @param user the UID that runs the server
   * @param shared the directories that must have the same path on the host and in the container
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

  /** Returns a container with another name and the same requirements. */
  public Container named(String name) {
    return new Container(new ContainerSettings(settings.program(), name), user, programs, shared);
  }

  /**
   * Returns the running container, after starting it if it is stopped.
   *
   * @throws ContainerUnfit if it is missing, paused, or does not meet Regent's requirements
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

  /**
   * Returns whether the container's entry point is {@code sleep}. Any other program might start a
   * server.
   */
  public boolean isIdle() throws IOException {
    return inspect("{{.Path}}").matches("(.*/)?sleep");
  }

  /** Returns the output of {@code inspect} for a Go template. */
  public String inspect(String template) throws ContainerUnfit {
    try {
      return call(List.of("container", "inspect", "--format", template, name()), LIMIT).strip();
    } catch (IOException failed) {
      throw toBeMade("cannot be inspected (" + failed.getMessage() + ")");
    }
  }

  /** Runs Docker or Podman, and returns its output. */
  public String call(List<String> arguments, Duration limit) throws IOException {
    return Commands.output(
        Stream.concat(Stream.of(settings.program()), arguments.stream()).toList(), limit);
  }

  /**
   * Returns a prefix that runs a command as the server's user with {@code docker exec} or {@code
   * podman exec}. It also works in a container that does not meet Regent's requirements.
   */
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
   * Returns the options that keep a container created from a {@link #commit} of this one out of any
   * Compose project. The new container inherits the project's labels, so Compose would remove it as
   * an orphan. The options empty those labels, because an inherited label cannot be deleted.
   */
  public List<String> leavingCompose() throws IOException {
    String labels = inspect("{{json .Config.Labels}}");
    return Stream.of("com.docker.compose.project", "io.podman.compose.project")
        .filter(label -> labels.contains('"' + label + '"'))
        .map(label -> "--label=" + label + "=")
        .toList();
  }

  /** Returns the Docker or Podman arguments that create a container as Regent needs it. */
  public List<String> making(String image, List<String> options) {
    List<String> words =
        new ArrayList<>(List.of("create", "--name=" + name(), "--pid=host", "--network=host"));
    shared.forEach(directory -> words.add("--volume=" + directory + ":" + directory));
    words.addAll(options);
    words.addAll(List.of("--no-healthcheck", "--entrypoint=sleep", image, "infinity"));
    return words;
  }

  /**
   * Inspects the container without changing it, and returns nothing if it is stopped.
   *
   * @throws ContainerUnfit if it is missing or does not meet Regent's requirements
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
