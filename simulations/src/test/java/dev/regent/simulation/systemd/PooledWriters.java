package dev.regent.simulation.systemd;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/** Writers that use pgjdbc through HikariCP, one pool for each pooler. They never retry a row. */
final class PooledWriters implements AutoCloseable {
  private static final int THREADS = 3;
  private static final Duration BEAT = Duration.ofMillis(100);
  private static final AtomicLong IDS = new AtomicLong();

  private final List<HikariDataSource> pools = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  PooledWriters(List<String> urls, ThreadFactory network) {
    for (String url : urls) {
      HikariConfig config = new HikariConfig();
      config.setJdbcUrl(url);
      config.setThreadFactory(network);
      config.setMaximumPoolSize(THREADS);
      config.setInitializationFailTimeout(-1);
      config.setConnectionTimeout(Launcher.WAIT_LIMIT.toMillis());
      HikariDataSource pool = new HikariDataSource(config);
      pools.add(pool);
      for (int i = 0; i < THREADS; i++) {
        threads.add(Thread.ofPlatform().daemon().start(() -> write(pool)));
      }
    }
  }

  private void write(HikariDataSource pool) {
    while (!closed) {
      long id = IDS.incrementAndGet();
      try (Connection connection = pool.getConnection();
          PreparedStatement insert =
              connection.prepareStatement("INSERT INTO written VALUES (?)")) {
        connection.setAutoCommit(false);
        insert.setLong(1, id);
        insert.executeUpdate();
        connection.commit();
        acknowledged.add(id);
      } catch (SQLException failed) {
        errors.add(String.valueOf(failed.getMessage()));
      }
      Await.pass(BEAT);
    }
  }

  /** Waits until a number of further commits have been acknowledged. */
  void awaitCommits() {
    int wanted = acknowledged.size() + 3 * threads.size();
    Await.until(Launcher.WAIT_LIMIT, "the writers commit", () -> acknowledged.size() >= wanted);
  }

  Set<Long> acknowledged() {
    return Set.copyOf(acknowledged);
  }

  List<String> errors() {
    return List.copyOf(errors);
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Await::ended);
    pools.forEach(HikariDataSource::close);
  }
}
