package dev.regent.agent.service.pooler;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The PgBouncer that is installed on this machine. */
public final class PgBouncerProgram {
  private static final Pattern VERSION =
      Pattern.compile("PgBouncer (\\d{1,4}\\.\\d{1,4}\\.\\d{1,4})");
  private static final int[] OLDEST = {1, 24, 1};
  private static final String WHERE =
      "install PgBouncer 1.24.1 or later, which Debian 13 and the repositories at"
          + " apt.postgresql.org and yum.postgresql.org have";

  private PgBouncerProgram() {}

  /**
   * Returns the path of the pgbouncer binary. /usr/sbin is searched too, because Debian installs it
   * there and an ordinary user's PATH lacks that directory.
   */
  static String path() {
    return Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":"))
        .map(directory -> Path.of(directory, "pgbouncer"))
        .filter(file -> file.isAbsolute() && Files.isExecutable(file))
        .findFirst()
        .map(Path::toString)
        .orElse("pgbouncer");
  }

  /** Returns why the installed PgBouncer cannot be used, or empty if it can. */
  public static Optional<String> problem() {
    return unsuitable(version());
  }

  /** Returns the output of {@code pgbouncer --version}, which is empty if it cannot be run. */
  public static String version() {
    List<String> command = new ArrayList<>();
    if (Account.isRoot()) {
      command.addAll(Account.UNPRIVILEGED.detachedPrefix());
    }
    command.addAll(List.of(path(), "--version"));
    try {
      return Commands.output(command, PgBouncerSupervisor.LIMIT);
    } catch (IOException missing) {
      return "";
    }
  }

  /** Returns why a PgBouncer that prints this version cannot be used. */
  static Optional<String> unsuitable(String output) {
    Matcher found = VERSION.matcher(output);
    if (!found.find()) {
      return Optional.of("PgBouncer is not installed, or cannot be run; " + WHERE);
    }
    int[] version =
        Stream.of(found.group(1).split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    return Arrays.compare(version, OLDEST) >= 0
        ? Optional.empty()
        : Optional.of(
            "PgBouncer %s is too old, because it disconnects clients when it reloads; %s"
                .formatted(found.group(1), WHERE));
  }

  /**
   * Checks that PgBouncer is usable and that the port is free. Starting PgBouncer would not reveal
   * a port that is taken, because PgBouncer starts even if it can bind only some of its addresses.
   *
   * @throws IOException with what the operator has to fix first
   */
  public static void requireStartable(String host, int port) throws IOException {
    Optional<String> problem = problem();
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(host, port));
    } catch (IOException taken) {
      throw new IOException(
          ("port %d is in use; if the distribution's own PgBouncer has it, run systemctl disable"
                  + " --now pgbouncer, or else choose other ports with regent pooler enable --port")
              .formatted(port),
          taken);
    }
  }
}
