package dev.regent.simulation.clients;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.LabHosts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An application's machine in a lab, with HAProxy and PgBouncer as an administrator would set them
 * up. Both end with the lab.
 */
final class ClientHost {
  /** The machine's name in the lab. */
  static final NodeId HOST = new NodeId("c1");

  private static final String OWN_RUN = "mount -t tmpfs tmpfs /run && mkdir /run/haproxy && ";
  private static final String HAPROXY = OWN_RUN + "exec haproxy -db -f \"$1\"";
  private static final String PGBOUNCER =
      "mount --bind \"$1\" /etc/pgbouncer && exec setpriv --reuid=\"$2\" --regid=\"$2\""
          + " --init-groups pgbouncer /etc/pgbouncer/pgbouncer.ini";

  private final LabHosts stage;
  private final Path home;

  ClientHost(LabHosts stage) throws IOException {
    this.stage = stage;
    this.home = Files.createDirectories(stage.place().root().resolve("client"));
  }

  void addAddress(String address, String device) {
    stage.run(HOST, List.of("ip", "addr", "add", address, "dev", device), "");
  }

  /**
   * Starts HAProxy with this configuration. It accepts clients at once, and then begins to check
   * the nodes.
   */
  void startHaproxy(String name, String file) throws IOException {
    Path written = Files.writeString(home.resolve(name + ".cfg"), file);
    start(name, List.of("sh", "-c", HAPROXY, "sh", written.toString()));
  }

  /** Starts PgBouncer with this configuration and userlist. */
  void startPgbouncer(String name, String file, String userlist) throws IOException {
    Path etc = Files.createDirectories(home.resolve(name));
    Files.writeString(etc.resolve("pgbouncer.ini"), file);
    Files.writeString(etc.resolve("userlist.txt"), userlist);
    start(name, List.of("sh", "-c", PGBOUNCER, "sh", etc.toString(), stage.programs().osUser()));
  }

  /** Starts a session that writes continuously and has no timeout. It ends at its first error. */
  Process startSession(String name, String settings) throws IOException {
    String psql = stage.programs().directory().resolve("psql").toString();
    Path script =
        Files.writeString(
            home.resolve(name + ".sql"),
            """
            CREATE TABLE patient (id bigserial);
            INSERT INTO patient DEFAULT VALUES \\watch 0.01
            """);
    return start(
        name, List.of(psql, "-XAtqv", "ON_ERROR_STOP=1", "-f", script.toString(), "-d", settings));
  }

  private Process start(String name, List<String> program) throws IOException {
    List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", stage.namespace(HOST)));
    command.addAll(program);
    return new ProcessBuilder(command)
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(home.resolve(name + ".log").toFile())
        .start();
  }

  /** Returns the programs' logs, for the message of a failed test. */
  Map<String, String> logs() {
    Map<String, String> logs = new TreeMap<>();
    try (var files = Files.list(home)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
        String text = Files.readString(log);
        logs.put(
            String.valueOf(log.getFileName()), text.substring(Math.max(0, text.length() - 4000)));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return logs;
  }
}
