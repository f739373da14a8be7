package dev.regent.agent.tool.doctor;

import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks firewalld and SELinux, which the Red Hat family enables by default. */
final class HostSecurityChecks {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private HostSecurityChecks() {}

  /**
   * Names the ports that firewalld's default zone does not open. Another zone or a rich rule may
   * still admit the other nodes, so this is only a warning.
   *
   * @param ports in firewalld's notation, such as {@code 7400/tcp}
   */
  static Optional<Diagnosis> firewalld(List<String> ports) {
    String open;
    try {
      open = Commands.output(List.of("firewall-cmd", "--list-ports"), LIMIT);
    } catch (IOException notRunning) {
      return Optional.empty();
    }
    return Optional.of(firewalld(ports, open));
  }

  static Diagnosis firewalld(List<String> ports, String open) {
    List<String> closed = ports.stream().filter(port -> !isAmong(port, open)).toList();
    if (closed.isEmpty()) {
      return Diagnosis.ok("firewalld", "its default zone opens " + String.join(", ", ports));
    }
    String options = closed.stream().map(" --add-port="::concat).collect(Collectors.joining());
    return Diagnosis.look(
        "firewalld",
        "its default zone does not list all of Regent's ports. Unless other rules admit the nodes"
            + " and clients, run: firewall-cmd --permanent%s && firewall-cmd --reload"
                .formatted(options));
  }

  private static boolean isAmong(String port, String open) {
    int number = Integer.parseInt(port.substring(0, port.indexOf('/')));
    return open.lines()
        .flatMap(line -> List.of(line.split(" ")).stream())
        .filter(entry -> entry.matches("\\d{1,5}(-\\d{1,5})?" + port.substring(port.indexOf('/'))))
        .map(entry -> entry.split("[-/]", -1))
        .anyMatch(range ->
            Integer.parseInt(range[0]) <= number
                && number <= Integer.parseInt(range[range.length - 2]));
  }

  /** Warns if SELinux is enforcing. Returns nothing on a machine without SELinux. */
  static Optional<Diagnosis> selinux(Path root) {
    try {
      boolean enforcing = Files.readString(root.resolve("sys/fs/selinux/enforce")).startsWith("1");
      return Optional.of(
          enforcing
              ? Diagnosis.look(
                  "selinux",
                  "it is enforcing, which Regent has not been tested with. If the daemon or"
                      + " PostgreSQL is denied access, ausearch -m avc -ts recent shows why")
              : Diagnosis.ok("selinux", "permissive"));
    } catch (IOException absent) {
      return Optional.empty();
    }
  }
}
