package dev.regent.simulation.lab.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client that only reads, from whichever server answers, as with {@code target_session_attrs=any}
 * and several hosts. Runs on one thread.
 */
final class Reader implements Runnable {
  private static final Sql.Patience PATIENCE =
      new Sql.Patience(Duration.ofMillis(250), Duration.ofSeconds(2));

  private final List<Server> servers;
  private final Login login;
  private final List<MonotonicTime> reads = new ArrayList<>();
  private Optional<Sql> session = Optional.empty();

  Reader(List<Server> servers, Login login) {
    this.servers = List.copyOf(servers);
    this.login = login;
  }

  @Override
  public void run() {
    for (Server server : servers) {
      try {
        if (session.isEmpty()) {
          session = Optional.of(Sql.open(server.endpoint(), login, PATIENCE));
        }
        session.get().value("SELECT count(*) FROM (SELECT FROM writes LIMIT 1) AS first");
        note();
        return;
      } catch (SQLException notHere) {
        drop();
      }
    }
  }

  private synchronized void note() {
    reads.add(ProbeClock.now());
  }

  void drop() {
    session.ifPresent(Sql::close);
    session = Optional.empty();
  }

  /** Returns the longest gap between consecutive reads within the given period. */
  synchronized Duration outage(MonotonicTime from, MonotonicTime to) {
    Duration longest = Duration.ZERO;
    MonotonicTime last = from;
    for (MonotonicTime read : reads) {
      if (read.isAtLeast(from) && read.isBefore(to)) {
        longest = longer(longest, read.since(last));
        last = read;
      }
    }
    return longer(longest, to.since(last));
  }

  private static Duration longer(Duration one, Duration other) {
    return other.compareTo(one) > 0 ? other : one;
  }
}
