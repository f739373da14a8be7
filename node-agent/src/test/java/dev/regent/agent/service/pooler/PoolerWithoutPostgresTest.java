package dev.regent.agent.service.pooler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.pooler.PoolerPort;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The poolers look up password verifiers in whichever maintenance database Regent uses. */
@Tag("process")
@Tag("pgbouncer")
@ResourceLock(PooledServer.PORTS)
class PoolerWithoutPostgresTest {
  @Test
  void clientsAndMachinesLogInWhileThatDatabaseIsClosed() throws Exception {
    try (PooledServer server = new PooledServer()) {
      assumeTrue(PgBouncerProgram.problem().isEmpty(), "this test needs PgBouncer 1.24.1 on PATH");
      server.start();
      TestNode primary = server.primary;
      MachineKey key =
          MachineRoles.invite(primary.latest, primary.endpoint, "web", List.of("t0")).orElseThrow();
      Sessions sessions = primary.engine.server().sessions();
      try (SqlSession sql = sessions.in(sessions.own(), "t0")) {
        sql.run("ALTER DATABASE postgres ALLOW_CONNECTIONS false");
      }
      primary.await(_ -> isInSubstitute(sessions));
      new PoolerLogins(primary.engine.server()).check(primary.latest.security().orElseThrow());

      server.serve();
      try (Connection client = server.connect(PoolerPort.TRANSACTION, "t0", "t0")) {
        assertThat(client.createStatement().execute("SELECT 1")).isTrue();
      }
      try (SqlSession machine = key.connect(primary.endpoint)) {
        assertThat(machine.rows("SELECT * FROM regent_pooler.route()")).hasSize(1);
        assertThat(MaintenanceDatabase.preferred(machine)).contains(machine.database());
      }
    }
  }

  private static boolean isInSubstitute(Sessions sessions) {
    try (SqlSession sql = sessions.fresh()) {
      return sql.database().equals(MaintenanceDatabase.SUBSTITUTE);
    } catch (JobFailed failed) {
      throw new AssertionError(failed);
    }
  }
}
