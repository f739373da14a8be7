package dev.regent.agent.engine.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("upgrade-checks")
class UpgradeWithoutPostgresTest {
  @Test
  void aClusterWithoutTheDatabasePostgresIsCheckedAndUpgraded() throws Exception {
    try (OldPrimary old = new OldPrimary()) {
      try (SqlSession session = new Databases(old.server()).open("template1")) {
        session.run("CREATE DATABASE shop TEMPLATE template0");
        session.run("DROP DATABASE postgres WITH (FORCE)");
      }
      try (SqlSession shop = new Databases(old.server()).open("shop")) {
        shop.run("CREATE TABLE public.orders AS SELECT 7 AS id");
      }

      UpgradeSurvey survey = old.check(true);
      assertThat(survey.obstacles()).isEmpty();
      assertThat(survey.pause()).isPresent();
      old.upgrade();

      Databases upgraded = new Databases(old.server());
      assertThat(upgraded.column("SHOW server_version").getFirst()).startsWith("" + OldPrimary.TO);
      assertThat(upgraded.column("shop", "SELECT id FROM public.orders")).containsExactly("7");
    }
  }

  @Test
  void whatPgUpgradeCannotHandleIsAnObstacle() throws Exception {
    assumeThat(Programs.areIn(Programs.of(16))).isTrue();
    try (TestCluster cluster = new TestCluster(Programs.of(16), "replica", List.of("a"))) {
      cluster.get(0).becomeFirstPrimary();
      var server = cluster.get(0).engine.server();
      try (SqlSession session = new Databases(server).open("template1")) {
        session.run("CREATE DATABASE regent_maintenance TEMPLATE template0");
      }
      try (SqlSession session = new Databases(server).open("regent_maintenance")) {
        session.run("ALTER DATABASE template1 RENAME TO pattern");
        session.run("ALTER DATABASE postgres ALLOW_CONNECTIONS false");
        session.run(
            "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datid = 5");
        session.run("ALTER DATABASE postgres RENAME TO shop");
        session.run("ALTER DATABASE shop ALLOW_CONNECTIONS true");
      }

      assertThat(new PrimaryChecks(server).obstacles())
          .satisfiesExactly(
              first -> assertThat(first).contains("shop was created as postgres"),
              second -> assertThat(second).contains("CREATE DATABASE template1"));
    }
  }
}
