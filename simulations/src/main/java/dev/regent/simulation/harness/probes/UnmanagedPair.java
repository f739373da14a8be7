package dev.regent.simulation.harness.probes;

import dev.regent.agent.linux.process.Killer;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A primary and a standby without Regent. The harness's own measuring clients are tested against
 * this pair. It also shows how long PostgreSQL alone needs for a promotion, as a baseline for
 * Regent's time.
 */
public final class UnmanagedPair implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration RETRY = Duration.ofMillis(1);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(10);
  private static final Login SUPERUSER = new Login("postgres", "bare", "postgres");

  private final Path root;
  private final PostgresBinaries programs;
  private final List<Server> servers;

  private UnmanagedPair(Path root, PostgresBinaries programs, List<Integer> ports) {
    this.root = root;
    this.programs = programs;
    this.servers = List.of(server("a", ports.get(0)), server("b", ports.get(1)));
  }

  /**
   * Creates and starts a primary with a synchronous standby.
   *
   * @param root an empty directory that PostgreSQL's user can access
   * @param ports two free ports on 127.0.0.1
   */
  public static UnmanagedPair start(Path root, PostgresBinaries programs, List<Integer> ports) {
    UnmanagedPair pair = new UnmanagedPair(root, programs, ports);
    try {
      pair.makePrimary();
      pair.makeStandby();
      return pair;
    } catch (IOException | SQLException failed) {
      pair.close();
      throw new DrillFailed("cannot make a pair of servers: " + failed.getMessage(), failed);
    } catch (DrillFailed failed) {
      pair.close();
      throw failed;
    }
  }

  public Server primary() {
    return servers.get(0);
  }

  public Server standby() {
    return servers.get(1);
  }

  public List<Server> servers() {
    return servers;
  }

  public static Login superuser() {
    return SUPERUSER;
  }

  /** Opens a session with long timeouts. */
  public static Sql open(Server server) throws SQLException {
    return Sql.open(server.endpoint(), SUPERUSER, Sql.Patience.LONG);
  }

  /** Starts a stopped server, in the role that its files determine. */
  public void start(Server server) {
    programs.run(
        log(server),
        "pg_ctl",
        List.of("start", "-w", "-D", server.dataDirectory().toString(), "-l", log(server) + ".pg"));
  }

  /** Kills the server's processes. */
  public void kill(Server server) {
    Killer.killAll(server.dataDirectory(), Killer.Manner.AT_ONCE, KILL_LIMIT);
  }

  /**
   * Measures PostgreSQL's own time from the promote command to the first accepted write, in a
   * session that was already open. Afterwards both servers are primaries.
   */
  public Duration promotionFloor() throws SQLException {
    try (Sql sql = open(standby())) {
      String last = sql.value("SELECT pg_last_wal_receive_lsn()");
      Await.until(LIMIT, "the standby replays " + last, () -> hasReplayed(sql, last));
      MonotonicTime start = ProbeClock.now();
      sql.run("SELECT pg_promote(false)");
      while (!isWritten(sql)) {
        if (ProbeClock.now().since(start).compareTo(LIMIT) > 0) {
          throw new SQLException("the promoted standby accepts no write; see its log");
        }
        LockSupport.parkNanos(RETRY.toNanos());
      }
      return ProbeClock.now().since(start);
    }
  }

  private static boolean hasReplayed(Sql sql, String position) {
    try {
      return sql.isTrue("SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(position));
    } catch (SQLException broken) {
      throw new DrillFailed("the standby broke off: " + broken.getMessage(), broken);
    }
  }

  private static boolean isWritten(Sql sql) {
    try {
      sql.run("INSERT INTO writes VALUES (-1, 1)");
      return true;
    } catch (SQLException stillInRecovery) {
      return false;
    }
  }

  @Override
  public void close() {
    servers.forEach(this::kill);
  }

  private Server server(String node, int port) {
    return new Server(
        new NodeId(node), new Endpoint("127.0.0.1", port), root.resolve(node).resolve("data"));
  }

  private Path log(Server server) {
    return server.dataDirectory().resolveSibling("log");
  }

  private void makePrimary() throws IOException, SQLException {
    Server server = primary();
    makeDirectory(server);
    Path password = server.dataDirectory().resolveSibling("password");
    Files.writeString(password, SUPERUSER.password() + "\n");
    programs.run(
        log(server),
        "initdb",
        List.of(
            "-D",
            server.dataDirectory().toString(),
            "-U",
            SUPERUSER.user(),
            "-A",
            "scram-sha-256",
            "--pwfile",
            password.toString(),
            "--no-locale",
            "-E",
            "UTF8"));
    configure(server, "synchronous_standby_names = '*'");
    start(server);
    try (Sql sql = open(server)) {
      sql.run("SET synchronous_commit = local");
      sql.run(Rows.TABLE);
    }
  }

  private void makeStandby() throws IOException, SQLException {
    Server server = standby();
    makeDirectory(server);
    String source =
        "host=127.0.0.1 port=%d user=%s password=%s application_name=b"
            .formatted(primary().endpoint().port(), SUPERUSER.user(), SUPERUSER.password());
    programs.run(
        log(server),
        "pg_basebackup",
        List.of("-D", server.dataDirectory().toString(), "-d", source, "-R", "-c", "fast"));
    configure(server, "synchronous_standby_names = ''");
    start(server);
    try (Sql sql = open(primary());
        Sql standby = open(server)) {
      Await.until(LIMIT, "the standby streams", () -> isStreaming(sql));
      Rows.awaitReplayed(sql, standby, LIMIT);
    }
  }

  private static boolean isStreaming(Sql sql) {
    try {
      return sql.isTrue("SELECT count(*) > 0 FROM pg_stat_replication WHERE state = 'streaming'");
    } catch (SQLException broken) {
      throw new DrillFailed("the primary broke off: " + broken.getMessage(), broken);
    }
  }

  private void makeDirectory(Server server) throws IOException {
    Path directory = root.resolve(server.node().name());
    Files.createDirectories(directory);
    if (PostgresBinaries.isRoot()) {
      var users = directory.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(directory, users.lookupPrincipalByName(programs.osUser()));
      Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  private static void configure(Server server, String more) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("listen_addresses = '127.0.0.1'");
    lines.add("port = " + server.endpoint().port());
    lines.add("unix_socket_directories = ''");
    lines.add("hot_standby = on");
    lines.add(more);
    Files.write(
        server.dataDirectory().resolve("postgresql.auto.conf"), lines, StandardOpenOption.APPEND);
  }
}
