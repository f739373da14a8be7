package dev.regent.controller.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;

/**
 * The embedded journal: one SQLite file on this node, which is synced for every event.
 *
 * <p>An event is on disk when its write returns. In WAL mode, {@code synchronous=FULL} costs one
 * fsync for each transaction. The file, and every directory entry that leads to it, is synced when
 * it is created. Only one process uses the journal at a time.
 */
final class SqliteJournal implements Journal {
  static final String DURABLE =
      "?journal_mode=WAL&synchronous=FULL&busy_timeout=5000&transaction_mode=IMMEDIATE";

  /**
   * The size of the largest journal whose integrity is checked at startup. The check reads the
   * whole file, so it would take too long for a larger one.
   */
  private static final long CHECKED_BYTES = 256L << 20;

  private final JournalFile file;

  private SqliteJournal(JournalFile file) {
    this.file = file;
  }

  static SqliteJournal open(String path) {
    JournalFile file = JournalFile.claim(Path.of(path));
    try {
      prepare(file);
      return new SqliteJournal(file);
    } catch (SQLException e) {
      file.release();
      throw new JournalRefused(SqliteErrors.explain(file.path(), e), e);
    } catch (IOException e) {
      file.release();
      throw new JournalRefused("The journal %s: %s".formatted(file.path(), e.getMessage()), e);
    } catch (JournalRefused e) {
      file.release();
      throw e;
    }
  }

  private static void prepare(JournalFile file) throws SQLException, IOException {
    SqliteLibrary.unpack(file.path().resolveSibling(".").normalize());
    boolean known = file.isSqlite();
    file.makePrivate();
    try (Connection connection = DriverManager.getConnection(url(file) + DURABLE)) {
      if (known && file.bytes() <= CHECKED_BYTES) {
        checkPages(connection, file);
      }
      new JournalSchema("The journal " + file.path(), "sqlite.sql").prepare(connection);
    }
    if (!known) {
      file.sync();
    }
  }

  private static void checkPages(Connection connection, JournalFile file) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("PRAGMA quick_check(1)")) {
      String found = rows.next() ? rows.getString(1) : "no answer";
      if (!found.equals("ok")) {
        throw new JournalRefused(SqliteErrors.damaged(file.path(), found));
      }
    }
  }

  @Override
  public Config akkaConfig() {
    Config own =
        ConfigFactory.parseMap(
            Map.of(
                "profile",
                "slick.jdbc.SQLiteProfile$",
                "db.driver",
                "org.sqlite.JDBC",
                "db.url",
                url(file) + DURABLE,
                "db.maxLifetime",
                0));
    return own.atPath("akka-persistence-jdbc.shared-databases.slick")
        .withFallback(ConfigFactory.parseResources("regent-journal.conf"));
  }

  @Override
  public ConnectionSource reading() {
    return readOnly(file.path());
  }

  /**
   * Returns read-only connections to a journal that another process may have locked, or nothing if
   * the file does not exist.
   */
  static Optional<ConnectionSource> readingBeside(Path file) {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    SqliteLibrary.unpack(file.toAbsolutePath().resolveSibling(".").normalize());
    return Optional.of(readOnly(file));
  }

  private static ConnectionSource readOnly(Path file) {
    return () -> DriverManager.getConnection(url(file) + "?open_mode=1&busy_timeout=2000");
  }

  @Override
  public ConnectionSource writing() {
    return () -> DriverManager.getConnection(url(file) + DURABLE);
  }

  @Override
  public String diagnosis() {
    return "journal %s, %s".formatted(file.path(), file.space());
  }

  @Override
  public void close() {
    file.release();
  }

  private static String url(JournalFile file) {
    return url(file.path());
  }

  static String url(Path path) {
    return "jdbc:sqlite:" + path;
  }
}
