package dev.regent.agent.engine.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class PlainSqlTest {
  @Test
  void anInterruptCancelsAStatementThatDoesNotEnd() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      List<String> login = List.of("env", "PGPASSWORD=" + a.settings.secrets().superuser());
      PlainSql sql =
          new PlainSql(a.settings.binDirectory(), login, "127.0.0.1", a.endpoint.port(), "regent");
      var query = new FutureTask<>(() -> sql.rows("SELECT pg_sleep(3600)"));
      Thread caller = Thread.ofPlatform().daemon().start(query);
      a.await(_ -> isSleeping(a));

      caller.interrupt();

      assertThat(query)
          .failsWithin(TestNode.LIMIT)
          .withThrowableThat()
          .withMessageContaining("interrupted while psql ran");
    }
  }

  private static boolean isSleeping(TestNode node) {
    try {
      return node.query("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
          .equals("1");
    } catch (SQLException failed) {
      throw new AssertionError(failed);
    }
  }
}
