package dev.regent.agent.engine.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class AftercareTest {
  @Test
  void tablesThatCannotBeAnalyzedAreNamedAndTheOthersAreAnalyzed() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode node = cluster.get(0);
      node.becomeFirstPrimary();
      Aftercare aftercare = new Aftercare(node.engine.server());
      try (Connection client = node.client()) {
        client
            .createStatement()
            .execute(
                """
                CREATE FUNCTION same(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
                  AS 'BEGIN PERFORM FROM public.lookup; RETURN $1; END';
                CREATE TABLE lookup (); CREATE TABLE broken AS SELECT 1 AS id;
                CREATE INDEX ON broken (same(id)); DROP TABLE lookup;
                CREATE TABLE later AS SELECT 1 AS id
                """);
        client.createStatement().execute("BEGIN; LOCK rows");
        assertThat(aftercare.run())
            .singleElement()
            .asString()
            .startsWith("run ANALYZE in the database postgres")
            .contains("public.rows (", "lock timeout", "public.broken (", "does not exist");
        assertThat(node.query("SELECT count(*) FROM pg_stats WHERE tablename = 'later'"))
            .isEqualTo("1");
        client.createStatement().execute("DROP TABLE broken; COMMIT");
      }
      assertThat(aftercare.run()).containsExactly("all databases are analyzed");
    }
  }
}
