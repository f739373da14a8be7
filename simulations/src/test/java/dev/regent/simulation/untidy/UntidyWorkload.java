package dev.regent.simulation.untidy;

import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.PeriodicTask;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.ClientDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;

/**
 * Keeps every kind of {@link Work} open from {@link #open} to {@link #finish}, and opens it again
 * on each new primary. Both methods need a cluster without a fault. See docs/internals/testing.md.
 */
public final class UntidyWorkload implements AutoCloseable {
  /** What the prepared transaction needs on every server. */
  public static final Map<String, String> SETTINGS = Map.of("max_prepared_transactions", "2");

  /** Matches the names of all databases and roles of the workload. */
  public static final String NAMES = Client.DATABASE + ".*";

  private static final Duration PACE = Duration.ofMillis(500);

  private final Client client;
  private final PeriodicTask keeper;
  private List<Server> servers = List.of();
  private Optional<Round> round = Optional.empty();
  private Optional<OpenWork> work = Optional.empty();
  private Optional<AssertionError> loss = Optional.empty();
  private int openings;

  private interface Attempt {
    void run() throws SQLException;
  }

  /** The superuser must not be Regent's own, whose sessions get special treatment. */
  public UntidyWorkload(Login superuser, ThreadFactory host) {
    client = new Client(superuser, host);
    keeper = PeriodicTask.start("untidy", PACE, Thread::new, () -> failureOf(this::keepOpen));
  }

  /** Creates a superuser for the workload on a cluster that is ready. */
  public static UntidyWorkload on(LocalCluster cluster, ThreadFactory host) throws SQLException {
    Login login = new Login(Client.DATABASE, UUID.randomUUID().toString(), "postgres");
    Client regent = new Client(cluster.superuser(), host);
    Server primary = regent.primaryOf(cluster.servers());
    try (Sql sql = regent.open(primary, login.database(), Client.WORKING)) {
      sql.run(
          "CREATE ROLE %s LOGIN SUPERUSER PASSWORD '%s'".formatted(login.user(), login.password()));
    }
    ClientDatabase.makeLoginsCheap(primary, login);
    return new UntidyWorkload(login, host);
  }

  /**
   * Returns when another session has seen all work open, before and after a checkpoint. If the work
   * is open already, it stays open with the kinds that it has.
   */
  public synchronized void open(List<Server> members, Set<Work> kinds) {
    servers = members;
    if (round.isEmpty()) {
      Round next = new Round(client, new TreeSet<>(kinds));
      await("begins", () -> next.begin(client.primaryOf(servers)));
      round = Optional.of(next);
    }
    await(
        "is open across a checkpoint",
        () -> {
          OpenWork before = proven();
          round.orElseThrow().checkpoint(before.server(), servers);
          if (!proven().equals(before)) {
            throw new DrillFailed("the work was interrupted");
          }
        });
  }

  /**
   * Requires that the work is open on the present primary, commits it, and checks its results on
   * every member. Afterwards, no transaction or lock is left, and all standbys accept connections.
   */
  public synchronized void finish(List<Server> members) {
    if (round.isEmpty()) {
      return;
    }
    servers = members;
    await("is open on the present primary", this::proven);
    Round ending = round.orElseThrow();
    round = Optional.empty();
    try (OpenWork last = work.orElseThrow()) {
      work = Optional.empty();
      String rows = ending.commit(last);
      for (Server server : servers) {
        await("is complete on " + server.node(), () -> ending.require(server, rows, last.name()));
      }
      System.out.printf("the untidy workload committed on %s: %s%n", last.server().node(), rows);
    } catch (SQLException | CompletionException failed) {
      throw new DrillFailed("the untidy workload cannot commit: " + failed, failed);
    }
  }

  /** Finishes the work and opens it again, so that every standby accepts connections. */
  public synchronized void renew() {
    round.ifPresent(present -> {
      finish(servers);
      open(servers, present.kinds());
    });
  }

  private OpenWork proven() throws SQLException {
    keepOpen();
    loss.ifPresent(lost -> {
      throw lost;
    });
    List<Work> missing = work.orElseThrow().unproven();
    if (!missing.isEmpty()) {
      throw new DrillFailed("the server does not show " + missing);
    }
    return work.orElseThrow();
  }

  private synchronized void keepOpen() throws SQLException {
    if (round.isEmpty() || loss.isPresent() || work.filter(UntidyWorkload::isAlive).isPresent()) {
      return;
    }
    work.ifPresent(OpenWork::close);
    work = Optional.empty();
    Server primary = client.primaryOf(servers);
    OpenWork next = new OpenWork(client, primary, ++openings);
    try {
      round.orElseThrow().assertIsStillPrepared(primary);
      next.begin(round.orElseThrow().kinds());
      work = Optional.of(next);
    } catch (AssertionError lost) {
      loss = Optional.of(lost);
    } finally {
      if (work.isEmpty()) {
        next.close();
      }
    }
  }

  private static boolean isAlive(OpenWork work) {
    try {
      return work.isAlive();
    } catch (SQLException gone) {
      return false;
    }
  }

  private static void await(String what, Attempt attempt) {
    Await.result(
        Launcher.WAIT_LIMIT,
        "the untidy workload " + what,
        () -> failureOf(attempt),
        String::isEmpty);
  }

  private static String failureOf(Attempt attempt) {
    try {
      attempt.run();
      return "";
    } catch (SQLException | DrillFailed failed) {
      return failed.toString();
    }
  }

  @Override
  public void close() {
    keeper.close();
    synchronized (this) {
      work.ifPresent(OpenWork::close);
    }
  }
}
