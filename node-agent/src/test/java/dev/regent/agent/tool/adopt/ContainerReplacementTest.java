package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ContainerReplacementTest {
  @Test
  void rulesWithoutAPasswordDoNotMoveToTheMachinesNetwork() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Layout layout = Layout.of(a.settings);
      String safe = "local all all trust\nhost all all all scram-sha-256\n";
      Files.writeString(layout.hba(), safe);
      a.engine.server().reloadProven();
      PlainSql sql =
          new PlainSql(
              a.settings.binDirectory(),
              PlainSql.as("postgres"),
              layout.run().toString(),
              a.endpoint.port(),
              "regent");
      assertThat(ContainerReplacement.trustedHosts(sql)).isEmpty();

      Files.writeString(layout.hba(), safe + "host all all 127.0.0.1/32 trust\n");

      assertThat(ContainerReplacement.trustedHosts(sql).orElseThrow().text()).contains("(line 3)");
    }
  }
}
