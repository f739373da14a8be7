package dev.regent.agent.engine.container;

import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.agent.linux.process.Processes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * One run of a container, with the command prefixes that enter it.
 *
 * <p>Regent does not use {@code docker exec}, because that starts a child of the container engine,
 * which outlives the guard and may start after its deadline. Each program in these prefixes execs
 * the next, so the server is the guard's own child, as it is without a container (H3), and fencing
 * never waits for Docker.
 *
 * @param first the container's first process
 * @param user the UID that runs the programs
 */
public record RunningContainer(ProcessStat first, String user) {
  /**
   * These variables select binaries and libraries, so they are set only inside the container, after
   * root's privileges have been dropped.
   */
  private static final Pattern INSIDE_ONLY = Pattern.compile("PATH|LD_.*|GCONV_PATH|(BASH_)?ENV");

  /** Returns a prefix that runs a command in the container, as the user, in this directory. */
  public List<String> entering(Path directory) throws IOException {
    List<String> words = new ArrayList<>(List.of("nsenter", "--target=" + first.pid()));
    words.addAll(List.of("--mount", "--ipc", "--uts", "--root", "--wd=" + directory));
    words.addAll(List.of("--setuid=" + user, "--setgid=" + account(3).orElse("0")));
    // Change to the directory again inside the container. nsenter opens it through the host's
    // mounts, which leaves the working directory without a path in the container.
    words.addAll(List.of("env", "--chdir=" + directory));
    variables()
        .forEach((name, value) -> {
          if (INSIDE_ONLY.matcher(name).matches()) {
            words.add(name + "=" + value);
          }
        });
    words.addAll(List.of("setpriv", "--no-new-privs"));
    return words;
  }

  /**
   * Returns a prefix that joins the container's cgroups, so that the command shares the container's
   * limits and is paused and stopped with it. It must come before the prefix of {@link #entering}.
   */
  public List<String> joining() throws IOException {
    return cgroups().joining();
  }

  /** Returns the container's environment, except for the variables that {@link #entering} sets. */
  public Map<String, String> environment() throws IOException {
    Map<String, String> variables = variables();
    variables.keySet().removeIf(INSIDE_ONLY.asMatchPredicate());
    account(5).ifPresent(home -> variables.put("HOME", home));
    return variables;
  }

  /** Returns the user's name in the container, or the UID if it has no name there. */
  public String userName() throws IOException {
    return account(0).orElse(user);
  }

  /** Returns whether the container shares the host's PID namespace. */
  boolean sharesProcesses() throws IOException {
    return Files.readSymbolicLink(proc("ns/pid"))
        .equals(Files.readSymbolicLink(Path.of("/proc/self/ns/pid")));
  }

  boolean isAlive() {
    return Processes.isAlive(first.pid(), first.startTicks());
  }

  Cgroups cgroups() throws IOException {
    return Cgroups.of(Files.readString(proc("cgroup")), Path.of("/sys/fs/cgroup"));
  }

  /** Returns the path through which the host reaches a path of the container. */
  Path inside(Path path) {
    return proc("root" + path);
  }

  private Optional<String> account(int field) throws IOException {
    return Files.readAllLines(inside(Path.of("/etc/passwd")), StandardCharsets.ISO_8859_1).stream()
        .map(line -> line.split(":", -1))
        .filter(fields -> fields.length == 7 && fields[2].equals(user))
        .map(fields -> fields[field])
        .findFirst();
  }

  private Map<String, String> variables() throws IOException {
    Map<String, String> variables = new TreeMap<>();
    for (String one :
        new String(Files.readAllBytes(proc("environ")), StandardCharsets.UTF_8).split("\0", -1)) {
      int equals = one.indexOf('=');
      if (equals > 0) {
        variables.put(one.substring(0, equals), one.substring(equals + 1));
      }
    }
    return variables;
  }

  private Path proc(String file) {
    return Path.of("/proc", Long.toString(first.pid()), file);
  }
}
