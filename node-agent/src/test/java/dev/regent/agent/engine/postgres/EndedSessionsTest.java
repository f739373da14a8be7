package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.protocol.ServerSettings;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Operators and scripts end idle sessions, including those of the agent. */
@Tag("process")
class EndedSessionsTest {
  @Test
  void theNextJobAndTheNextQuestionSucceed() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      endSessions(a);
      assertThat(a.run(new Job.Checkpoint())).isEqualTo(new JobResult.Done());
      endSessions(a);
      assertThat(a.engine.problemsOf(ServerSettings.NONE)).isEmpty();
    }
  }

  private static void endSessions(TestNode node) throws SQLException {
    String ended =
        node.query(
            "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity"
                + " WHERE application_name = 'regent_agent'");
    assertThat(Integer.parseInt(ended)).isPositive();
  }
}
