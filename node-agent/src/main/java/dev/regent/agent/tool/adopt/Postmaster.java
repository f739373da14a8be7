package dev.regent.agent.tool.adopt;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.Login;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.ProcessStat;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A PostgreSQL server that is running on this machine.
 *
 * @param data its data directory, with symbolic links resolved
 * @param programs the directory of its binary
 * @param osUser the operating system user that runs it
 * @param socket the directory of its first Unix socket, or an empty string if it has none
 * @param unit the systemd unit that started it
 */
record Postmaster(
    long pid,
    Path data,
    Path programs,
    String osUser,
    int port,
    String socket,
    Optional<String> unit) {
  private static final Path PROC = Path.of("/proc");
  private static final Pattern VARIABLE = Pattern.compile("(?:^|\\x00)(\\w{1,100})=");
  private static final int ENVIRONMENT_BYTES = 1 << 17;

  /** Line indexes in postmaster.pid; see "Database File Layout" in the PostgreSQL manual. */
  static final int PORT = 3;

  static final int SOCKET = 4;

  /** Returns all servers on this machine that the caller has permission to see. */
  static List<Postmaster> all() throws IOException {
    try (Stream<Path> processes = Files.list(PROC)) {
      return processes
          .filter(process -> process.getFileName().toString().matches("\\d+"))
          .flatMap(process -> read(process).stream())
          .toList();
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  /** Returns the server whose data directory is {@code data}, which may be a symbolic link. */
  static Optional<Postmaster> in(Path data) throws IOException {
    if (!Files.isDirectory(data)) {
      return Optional.empty();
    }
    Path real = data.toRealPath();
    return all().stream().filter(found -> found.data().equals(real)).findFirst();
  }

  /**
   * Returns this server as it runs in a container. The user is given as a number, and the systemd
   * unit is left out, because it would be Docker's own.
   */
  Postmaster inContainer() throws IOException {
    Object user = Files.getAttribute(data, "unix:uid");
    return new Postmaster(pid, data, programs, user.toString(), port, socket, Optional.empty());
  }

  /**
   * Returns the names of the server's environment variables. The values may be secrets, and are
   * left out.
   */
  List<String> variableNames() throws IOException {
    try (InputStream file = Files.newInputStream(PROC.resolve(pid + "/environ"))) {
      String text = new String(file.readNBytes(ENVIRONMENT_BYTES), StandardCharsets.ISO_8859_1);
      return VARIABLE.matcher(text).results().map(found -> found.group(1)).sorted().toList();
    }
  }

  /**
   * Describes a process if it is a postmaster. Only postmaster.pid distinguishes a postmaster from
   * its backends.
   */
  private static Optional<Postmaster> read(Path process) {
    try {
      Path program = Files.readSymbolicLink(process.resolve("exe"));
      // The kernel appends "(deleted)" if an upgrade has replaced the running binary.
      if (!program.endsWith("postgres") && !program.endsWith("postgres (deleted)")) {
        return Optional.empty();
      }
      Path data = process.resolve("cwd").toRealPath();
      long pid = Long.parseLong(process.getFileName().toString());
      // Do not use the owner of /proc/PID, because any process can make that appear to be root.
      int uid =
          ProcessStat.realUid(pid).orElseThrow(() -> new NoSuchFileException(process.toString()));
      PostgresFiles files = new PostgresFiles(() -> account(uid), data);
      List<String> lines = files.read(data.resolve("postmaster.pid")).orElse("").lines().toList();
      if (lines.size() <= SOCKET || !lines.getFirst().equals(process.getFileName().toString())) {
        return Optional.empty();
      }

      return Optional.of(
          new Postmaster(
              pid,
              data,
              program.resolveSibling(".").normalize(),
              name(uid),
              Integer.parseInt(lines.get(PORT)),
              lines.get(SOCKET),
              Unit.of(Files.readString(process.resolve("cgroup")))
                  .filter(service -> Unit.isFor(service, pid))));
    } catch (IOException | NumberFormatException goneOrNotOurs) {
      return Optional.empty();
    }
  }

  private static Account account(int uid) {
    try {
      return Account.named(Integer.toUnsignedString(uid));
    } catch (IOException withoutLogin) {
      return Account.numbered(uid);
    }
  }

  private static String name(int uid) {
    String number = Integer.toUnsignedString(uid);
    try {
      return Login.of(number).name();
    } catch (IOException withoutLogin) {
      return number;
    }
  }
}
