package dev.regent.agent.engine.postgres.primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.Await;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.guard.NoGuard;
import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.service.pooler.TestReport;
import dev.regent.config.settings.local.PgBouncer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pauses of a user's own PgBouncer, with a real one in front of a real server. */
@Tag("process")
@Tag("clients")
class PgBouncersTest {
  private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");

  /** It stands still, so that no limit ends a wait on a slow machine. */
  private final AtomicLong clock = new AtomicLong();

  private TestCluster cluster;
  private TestNode node;
  private Process process;
  private int port;
  private PgBouncers pgbouncers;

  @BeforeEach
  void start() throws Exception {
    assumeTrue(Files.isExecutable(PROGRAM), "these tests need the Debian package pgbouncer");
    cluster = new TestCluster("a");
    node = cluster.get(0);
    node.becomeFirstPrimary();
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    Path users = node.settings.runDirectory().resolve("userlist.txt");
    Path file = users.resolveSibling("pgbouncer.ini");
    node.settings.files().write(users, "\"app\" \"app\"\n\"regent_pgbouncer\" \"\"\n");
    node.settings
        .files()
        .write(
            file,
            """
            [databases]
            * = host=127.0.0.1 port=%d
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = trust
            auth_file = %s
            admin_users = regent_pgbouncer
            pool_mode = transaction
            default_pool_size = 7
            server_login_retry = 0.1
            ignore_startup_parameters = extra_float_digits
            """
                .formatted(node.endpoint.port(), port, users));
    List<String> command = new ArrayList<>(node.settings.account().commandPrefix());
    command.addAll(List.of(PROGRAM.toString(), "--quiet", file.toString()));
    process = new ProcessBuilder(command).start();
    Await.until(TestNode.LIMIT, "the pooler's state", () -> console("SHOW VERSION").isPresent());
    var access =
        new PgBouncerAccess(List.of(PgBouncer.parse("127.0.0.1:" + port).orElseThrow()), "unused");
    pgbouncers = new PgBouncers(ServerContext.create(node.with(access), new NoGuard(), clock::get));
  }

  @AfterEach
  void stop() throws Exception {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void aPauseThatMeetsALoginDropsNoClient() throws Exception {
    try (Connection early = connect("postgres", "app");
        Connection late = connect("postgres", "app")) {
      command("PAUSE");
      command("RESUME");
      Future<Boolean> first;
      Future<Optional<String>> pause;
      try (AutoCloseable _ = holdLogins()) {
        first = inBackground(() -> early.createStatement().execute("SELECT 1"));
        Await.until(
            TestNode.LIMIT,
            "the pooler's state",
            () -> shown("SHOW POOLS", "sv_login").contains("1"));
        pause = inBackground(pgbouncers::pause);
        Await.until(
            TestNode.LIMIT, "the pooler's state", () -> pause.isDone() || poolSize().equals("1"));
      }
      assertThat(pause.get()).isEmpty();
      assertThat(poolSize()).isEqualTo("7");
      Future<Boolean> second;
      try (AutoCloseable _ = holdLogins()) {
        command("RESUME");
        int waiting = first.isDone() ? 1 : 2;
        second = inBackground(() -> late.createStatement().execute("SELECT 2"));
        Await.until(
            TestNode.LIMIT,
            "the pooler's state",
            () -> second.isDone() || shown("SHOW POOLS", "cl_waiting").contains("" + waiting));
      }
      assertThat(List.of(first.get(), second.get())).containsOnly(true);
    }
  }

  @Test
  void aPauseEndsAtItsDeadlineAndThePoolSizeIsRestored() throws Exception {
    try (Connection client = connect("postgres", "app")) {
      assertThat(pgbouncers.pause()).isEmpty();
      command("SET default_pool_size = 1");
      Future<Boolean> held = inBackground(() -> client.createStatement().execute("SELECT 1"));
      Await.until(
          TestNode.LIMIT,
          "the pooler's state",
          () -> shown("SHOW POOLS", "cl_waiting").contains("1"));
      clock.addAndGet(PgBouncers.DEADLINE.plusSeconds(1).toNanos());
      pgbouncers.report(TestReport.primary(node.id, 1).build(), true);
      assertThat(held.get(1, TimeUnit.MINUTES)).isTrue();
      Await.until(TestNode.LIMIT, "the pooler's state", () -> poolSize().equals("7"));
    }
  }

  /** A stopped postmaster accepts connections and does not answer them. */
  private AutoCloseable holdLogins() throws Exception {
    String pid = Files.readAllLines(Layout.of(node.settings).postmasterPid()).getFirst();
    Commands.run(List.of("sh", "-c", "kill -STOP " + pid));
    return () -> Commands.run(List.of("sh", "-c", "kill -CONT " + pid));
  }

  private String poolSize() {
    return shown("SHOW CONFIG", "value")
        .get(shown("SHOW CONFIG", "key").indexOf("default_pool_size"));
  }

  private void command(String command) {
    assertThat(console(command)).as(command).isPresent();
  }

  /** Returns one column of the console's answer. */
  private List<String> shown(String command, String column) {
    List<List<String>> rows =
        console(command).orElseThrow().lines().map(line -> List.of(line.split("\t", -1))).toList();
    int index = rows.getFirst().indexOf(column);
    return rows.stream().skip(1).map(row -> row.get(index)).toList();
  }

  /** Uses psql, because the console of PgBouncer 1.18 refuses what pgjdbc sends at its login. */
  private Optional<String> console(String command) {
    String login =
        "host=127.0.0.1 port=%d dbname=pgbouncer user=%s".formatted(port, PgBouncers.ROLE);
    try {
      Process psql =
          new ProcessBuilder("psql", "-XA", "-F\t", "-Pfooter=off", "-c", command, login)
              .redirectErrorStream(true)
              .start();
      String output = new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return psql.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private Connection connect(String database, String role) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/%s?preferQueryMode=simple&user=%s"
            .formatted(port, database, role));
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}
