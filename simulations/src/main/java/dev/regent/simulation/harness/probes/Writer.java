package dev.regent.simulation.harness.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that inserts one row at a fixed interval, whatever happens to the servers.
 *
 * <p>With several servers, it behaves like a client with a multi-host connection string and {@code
 * target_session_attrs=read-write}: it keeps a session while that accepts writes, and otherwise
 * tries the servers in turn. With one server, its commits show when that server was writable.
 */
public final class Writer implements AutoCloseable {
  /** How long a writer waits for an answer, unless its plan says otherwise. */
  public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  private static final String READ_ONLY = "25006";
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(250);

  private final Plan plan;
  private final Login login;
  private final WriterResults commits = new WriterResults();
  private final Thread thread;
  private Optional<Sql> session = Optional.empty();
  private int at;
  private int sequence;
  private volatile boolean ended;

  private Writer(Plan plan, Login login, ThreadFactory threads) {
    this.plan = plan;
    this.login = login;
    this.thread = threads.newThread(this::work);
    this.thread.setName("writer-" + plan.id());
  }

  /**
   * The settings of a writer.
   *
   * @param id identifies the writer in the keys of its rows, and must not be used twice with the
   *     same database
   * @param patience how long a connection attempt or a session may be silent before the writer
   *     abandons it
   */
  public record Plan(int id, Duration beat, List<Server> servers, Sql.Patience patience) {
    public Plan(int id, Duration beat, List<Server> servers, Duration answerTimeout) {
      this(id, beat, servers, new Sql.Patience(CONNECT_TIMEOUT, answerTimeout));
    }

    public Plan(int id, Duration beat, List<Server> servers) {
      this(id, beat, servers, ANSWER_TIMEOUT);
    }

    public Plan {
      servers = List.copyOf(servers);
    }
  }

  /** Starts a writer in the network namespace of the calling thread. */
  public static Writer start(Plan plan, Login login) {
    return start(plan, login, Thread::new);
  }

  /**
   * Starts a writer.
   *
   * @param threads creates the writer's thread on the client's host
   */
  public static Writer start(Plan plan, Login login, ThreadFactory threads) {
    Writer writer = new Writer(plan, login, threads);
    writer.thread.setDaemon(true);
    writer.thread.start();
    return writer;
  }

  public WriterResults commits() {
    return commits;
  }

  /** Stops the writer, and returns when it has finished. */
  @Override
  public void close() {
    ended = true;
    LockSupport.unpark(thread);
    Await.ended(thread);
  }

  // Missed writes are not made up, because a burst of rows would hide a gap.
  private void work() {
    MonotonicTime next = ProbeClock.now();
    while (!ended) {
      beat();
      next = next.plus(plan.beat());
      if (next.isBefore(ProbeClock.now())) {
        next = ProbeClock.now();
      }
      while (!ended && ProbeClock.now().isBefore(next)) {
        LockSupport.parkNanos(next.since(ProbeClock.now()).toNanos());
      }
    }
    drop();
  }

  private void beat() {
    for (int tried = 0; tried < plan.servers().size(); tried++) {
      if (connect() && write()) {
        return;
      }
      if (plan.servers().size() > 1) {
        drop();
        at = (at + 1) % plan.servers().size();
      }
    }
  }

  private boolean connect() {
    if (session.isEmpty()) {
      try {

        session = Optional.of(Sql.open(plan.servers().get(at).endpoint(), login, plan.patience()));
      } catch (SQLException notNow) {
        return false;
      }
    }
    return true;
  }

  /** Inserts one row, and returns whether the server acknowledged it. */
  private boolean write() {
    Commit.Row row = new Commit.Row(plan.id(), ++sequence);
    MonotonicTime invoked = ProbeClock.now();
    try {
      Sql sql = session.orElseThrow();
      int timeline = Integer.parseInt(sql.value(Rows.insert(row)), 16);
      var where = new Commit.Reign(plan.servers().get(at).node(), timeline);
      commits.add(new Commit(row, where, invoked, ProbeClock.now()));
      return true;
    } catch (SQLException failed) {
      failed(failed);
      return false;
    }
  }

  private void failed(SQLException failure) {
    if (READ_ONLY.equals(failure.getSQLState())) {
      commits.addRefused();
    } else {
      commits.addIndeterminate();
      drop();
    }
  }

  private void drop() {
    session.ifPresent(Sql::close);
    session = Optional.empty();
  }
}
