package dev.regent.agent.container;

import dev.regent.agent.process.ProcessStat;
import dev.regent.agent.process.Processes;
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
 * One life of a container, and the way into it.
 *
 * <p>Not {@code docker exec}: what that starts is a child of the container's engine, which outlives
 * the guard and may come after its deadline. Each word of these prefixes becomes the next, so the
 * server is the guard's own child, as on the machine (H3), and no fence waits for Docker.
 *
 * @param first its first process
 * @param user the number of who runs the programs
 */
public record RunningContainer(ProcessStat first, String user) {
  /** They choose programs and libraries: so they are set inside, and when root is given up. */
  private static final Pattern INSIDE_ONLY = Pattern.compile("PATH|LD_.*|GCONV_PATH|(BASH_)?ENV");

  /** In front of a command: run with the container's files, as the user, in that directory. */
  public List<String> entering(Path directory) throws IOException {
    List<String> words = new ArrayList<>(List.of("nsenter", "--target=" + first.pid()));
    words.addAll(List.of("--mount", "--ipc", "--uts", "--root", "--wd=" + directory));
    words.addAll(List.of("--setuid=" + user, "--setgid=" + account(3).orElse("0")));
    // nsenter gets there by the machine's mounts, on which the directory has no name in here.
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

  /** In front of that: have the container's limits, and be paused and stopped with it. */
  public List<String> joining() throws IOException {
    return cgroups().joining();
  }

  /** The container's variables, but for those that {@link #entering} sets. */
  public Map<String, String> environment() throws IOException {
    Map<String, String> variables = variables();
    variables.keySet().removeIf(INSIDE_ONLY.asMatchPredicate());
    account(5).ifPresent(home -> variables.put("HOME", home));
    return variables;
  }

  /** What the user is called in there; the number where it has no name. */
  public String userName() throws IOException {
    return account(0).orElse(user);
  }

  /** Whether a process has the same number in there as on the machine. */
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

  /** A path of the container as the machine reaches it. */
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
