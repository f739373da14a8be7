package dev.regent.agent.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.postgres.TestCluster;
import dev.regent.agent.postgres.TestNode;
import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class AftercareTest {
  @Test
  void aDatabaseWithALockedTableIsNotReportedAsAnalyzed() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode node = cluster.get(0);
      node.becomeFirstPrimary();
      Aftercare aftercare = new Aftercare(node.engine.server());
      try (Connection client = node.client()) {
        client.createStatement().execute("BEGIN; LOCK rows");
        assertThat(aftercare.run())
            .singleElement()
            .asString()
            .startsWith("run ANALYZE in the database postgres");
      }
      assertThat(aftercare.run()).containsExactly("all databases are analyzed");
    }
  }
}
