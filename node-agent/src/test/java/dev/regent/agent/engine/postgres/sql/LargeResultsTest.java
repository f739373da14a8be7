package dev.regent.agent.engine.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class LargeResultsTest {
  private static final String ROWS = "SELECT repeat('x', ?) FROM generate_series(1, ?)";

  @Test
  void aResultThatWouldFillTheHeapIsAnError() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      try (SqlSession session = open(a)) {
        // The limit applies to each result, and not to their sum.
        for (int i = 0; i < 3; i++) {
          assertThat(session.rows(ROWS, 24, 150_000).size()).isEqualTo(150_000);
        }
        assertThatThrownBy(() -> session.rows(ROWS, 1, 150_001))
            .hasMessageStartingWith("the result exceeds Regent's limit of 150000 values in: ");
        assertThatThrownBy(() -> session.rows(ROWS, 70_000_000, 1))
            .hasMessageStartingWith("the result exceeds Regent's limit of 4 MiB in: ");
        assertThat(session.isBroken()).isTrue();
      }
      try (SqlSession session = open(a)) {
        assertThatThrownBy(() -> session.rows(ROWS, 1000, 70_000)).hasMessageContaining("4 MiB");
      }
    }
  }

  private static SqlSession open(TestNode node) throws Exception {
    SqlSession session = node.engine.server().sessions().fresh().answerWithin(TestNode.LIMIT);
    session.run("SET statement_timeout = 0");
    return session;
  }
}
