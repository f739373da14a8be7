package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.Lsn;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * An open transaction with a savepoint for each of 200 rows. A server whose recovery begins at a
 * checkpoint within it accepts no connections until it has ended.
 */
public record BatchJob(Connection connection) implements AutoCloseable {
  /** Begins the transaction, and runs a checkpoint inside it. */
  public static BatchJob on(TestNode primary) throws SQLException {
    Connection connection = primary.admin();
    connection.createStatement().execute("CREATE TABLE IF NOT EXISTS public.batch (id int)");
    connection.setAutoCommit(false);
    connection
        .createStatement()
        .execute("SAVEPOINT s; INSERT INTO public.batch VALUES (1); RELEASE s;".repeat(200));
    checkpoint(primary);
    return new BatchJob(connection);
  }

  /** Stops a standby at a restartpoint inside the transaction. */
  public static void powerOff(TestNode standby, TestNode primary) throws SQLException {
    Lsn end = primary.view().flushed().lsn();
    standby.await(view -> view.replayed().isAtLeast(end));
    checkpoint(standby);
    standby.must(new Job.Kill());
  }

  public static void assertRefusesConnections(TestNode node) {
    assertThatThrownBy(node::admin)
        .isInstanceOfSatisfying(
            SQLException.class, refused -> assertThat(refused.getSQLState()).isEqualTo("57P03"));
  }

  private static void checkpoint(TestNode node) throws SQLException {
    try (Connection admin = node.admin()) {
      admin.createStatement().execute("CHECKPOINT");
    }
  }

  public void commit() throws SQLException {
    connection.commit();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
