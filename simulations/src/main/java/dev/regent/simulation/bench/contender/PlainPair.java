package dev.regent.simulation.bench.contender;

import dev.regent.agent.linux.process.Libc;
import dev.regent.agent.linux.process.Processes;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.ClientDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * PostgreSQL with a synchronous standby and no controller. Its times are the lower bound for any
 * controller. The benchmark promotes the standby as soon as the old primary's processes have
 * exited.
 */
public final class PlainPair implements Contender {
  private static final Duration STEP = Duration.ofMillis(2);

  private final LabHosts stage;
  private final Hosts hosts;
  private final String password = UUID.randomUUID().toString();
  private final Map<NodeId, Process> postmasters = new TreeMap<>();

  public PlainPair(LabHosts stage) {
    this.stage = stage;
    this.hosts = new Hosts(stage);
  }

  @Override
  public void start() {
    NodeId first = stage.dataNodes().getFirst();
    Path data = hosts.data(first);
    try {
      hosts.make();
      for (NodeId node : stage.dataNodes()) {
        hosts.write(hosts.home(node).resolve(".pgpass"), "*:*:*:postgres:" + password + "\n");
      }
      hosts.write(hosts.home(first).resolve("password"), password + "\n");
      hosts.run(
          first, "initdb", List.of("initdb", "-k", "-Upostgres", "--pwfile=password", "-D" + data));
      hosts.write(data.resolve("pg_hba.conf"), "host all,replication all all scram-sha-256\n");
      release(first);
      Await.until(READY_LIMIT, "PostgreSQL starts", () -> answers(first));
      ClientDatabase.make(hosts.server(first), maintenance(), client());
    } catch (IOException | SQLException failed) {
      throw new CannotStart("cannot set up plain PostgreSQL: " + failed.getMessage(), failed);
    }
    rejoin(stage.dataNodes().getLast(), first);
  }

  private Login maintenance() {
    return new Login("postgres", password, "postgres");
  }

  private boolean answers(NodeId node) {
    try (Sql _ = Sql.open(hosts.server(node).endpoint(), maintenance(), Sql.Patience.USUAL)) {
      return true;
    } catch (SQLException starting) {
      return false;
    }
  }

  private void run(NodeId node, String... statements) {
    try (Sql sql = Sql.at(hosts.server(node), maintenance(), Sql.Patience.LONG)) {
      for (String statement : statements) {
        sql.run(statement);
      }
    } catch (SQLException failed) {
      throw new DrillFailed("%s: %s".formatted(node, failed.getMessage()), failed);
    }
  }

  @Override
  public void switchover(NodeId from, NodeId to) {
    run(from, "CHECKPOINT");
    Libc.kill(postmaster(from).pid(), Libc.SIGINT);
    postmaster(from).onExit().orTimeout(READY_LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    promote(to);
  }

  @Override
  public void crashed(NodeId primary, NodeId standby) {
    // Await polls too slowly for this measurement, so the loop has its own short interval.
    MonotonicTime deadline = ProbeClock.now().plus(READY_LIMIT);
    while (!Processes.in(hosts.data(primary)).isEmpty()) {
      if (ProbeClock.now().isAtLeast(deadline)) {
        throw new DrillFailed("the backends on %s have not exited".formatted(primary));
      }
      Await.pass(STEP);
    }
    promote(standby);
  }

  private void promote(NodeId node) {
    try {
      hosts.write(hosts.data(node).resolve("promote"), "");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    Libc.kill(postmaster(node).pid(), Libc.SIGUSR1);
  }

  private Process postmaster(NodeId node) {
    return Objects.requireNonNull(postmasters.get(node));
  }

  /**
   * Copies the primary before {@code synchronous_standby_names} is set there. The new standby
   * therefore lacks that setting, and its commits will not wait after a promotion.
   */
  @Override
  public void rejoin(NodeId former, NodeId primary) {
    String data = hosts.data(former).toString();
    hosts.run(former, "rm", List.of("rm", "-rf", data));
    hosts.run(
        former,
        "pg_basebackup",
        List.of(
            "pg_basebackup", "-Rcfast", "-Upostgres", "-h" + stage.address(primary), "-D" + data));
    release(former);
    Await.until(READY_LIMIT, "the standby starts", () -> answers(former));
    run(primary, "ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()");
  }

  @Override
  public void release(NodeId node) {
    if (stage.dataNodes().contains(node)) {
      List<String> command =
          new ArrayList<>(
              List.of("postgres", "-h*", "--wal_keep_size=256MB", "-D" + hosts.data(node)));
      LabHosts.serverSettings().forEach((name, value) -> command.add("--" + name + "=" + value));
      postmasters.put(node, hosts.start(node, "postgres", command));
    }
  }

  @Override
  public List<Server> servers() {
    return hosts.servers();
  }

  @Override
  public Login client() {
    return Hosts.client(password);
  }

  @Override
  public Login superuser() {
    return Hosts.superuser(password);
  }

  @Override
  public List<Long> daemon(NodeId node) {
    return List.of();
  }

  @Override
  public void restartDaemon(NodeId node) {
    // Plain PostgreSQL has no daemon.
  }

  @Override
  public Optional<String> missing() {
    return Optional.empty();
  }

  @Override
  public void hold(NodeId node) {
    // No supervisor would start the server again.
  }

  @Override
  public void close() {
    hosts.end();
  }
}
