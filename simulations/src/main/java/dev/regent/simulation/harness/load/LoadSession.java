package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/** A client that repeats the same work on whichever server accepts it. */
final class LoadSession implements Load.Running {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Sql.Patience PATIENCE =
      new Sql.Patience(Duration.ofSeconds(1), Duration.ofMinutes(1));

  private final List<Server> servers;
  private final Login login;
  private final Round round;
  private final Thread thread;
  private Optional<Sql> open = Optional.empty();
  private boolean ended;

  private LoadSession(List<Server> servers, Login login, Round round, ThreadFactory threads) {
    this.servers = List.copyOf(servers);
    this.login = login;
    this.round = round;
    this.thread = threads.newThread(this::work);
  }

  /** One round of the client's work. */
  interface Round {
    void on(Sql sql) throws SQLException;
  }

  /** Starts the client, which tries the first server first. */
  static LoadSession start(List<Server> servers, Login login, Round round, ThreadFactory threads) {
    LoadSession session = new LoadSession(servers, login, round, threads);
    session.thread.setName("load");
    session.thread.setDaemon(true);
    session.thread.start();
    return session;
  }

  private void work() {
    for (int at = 0; !isEnded(); at = (at + 1) % servers.size()) {
      try (Sql sql = Sql.open(servers.get(at).endpoint(), login, PATIENCE)) {
        while (hold(sql)) {
          round.on(sql);
        }
      } catch (SQLException notHere) {
        // The server is read-only or down, so try the next one after a pause.
        var _ = Await.holds(PAUSE, this::isEnded);
      }
    }
  }

  private synchronized boolean hold(Sql sql) {
    open = Optional.of(sql);
    return !ended;
  }

  private synchronized boolean isEnded() {
    return ended;
  }

  @Override
  public void stop() {
    synchronized (this) {
      ended = true;
      open.ifPresent(Sql::abort);
    }
    Await.ended(thread);
  }
}
