package dev.regent.agent.engine.postgres.upgrade.online;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("major-upgrade")
class HandoverTest {
  @Test
  void theCopyOfAClusterWithoutTheDatabasePostgresIsHandedOver() throws Exception {
    try (CopiedNode pair = new CopiedNode(17, 18)) {
      pair.onLive("CREATE DATABASE shop");
      Databases live = new Databases(pair.copy.live());
      try (SqlSession shop = live.open("shop")) {
        shop.run("CREATE TABLE public.orders (id int PRIMARY KEY)");
        shop.run("DROP DATABASE postgres WITH (FORCE)");
      }
      TestNode.await(
          () -> pair.node.observe().warnings().toString().contains("regent_maintenance instead"),
          "the substitute");
      Waits.Condition hasSubstitute = () -> live.names().contains(MaintenanceDatabase.SUBSTITUTE);
      assertThat(
              pair.copy.live().waits().until(hasSubstitute, Duration.ofMillis(50), TestNode.LIMIT))
          .isTrue();
      pair.replicate();
      live.column("shop", "INSERT INTO public.orders VALUES (7) RETURNING id");

      try (Handover handover = new Handover(pair.copy, 0, new SessionPairs(pair.copy, 0))) {
        assertThat(handover.obstacles()).isEmpty();
        handover.prepare();
        handover.afterClose();
      }

      assertThat(FastShutdown.stop(pair.copy.server(), TestNode.LIMIT)).isTrue();
      pair.copy.start(Optional.empty());
      Databases copy = new Databases(pair.copy.server());
      assertThat(copy.names()).isEqualTo(live.names()).doesNotContain("postgres");
      assertThat(copy.column("shop", "SELECT id FROM public.orders")).containsExactly("7");
    }
  }

  @Test
  void databasesWhoseSessionsDoNotFitIntoTheHeapAreHandedOverToo() throws Exception {
    try (CopiedNode pair = new CopiedNode(17, 18)) {
      pair.onLive("CREATE DATABASE shop");
      Databases live = new Databases(pair.copy.live());
      try (SqlSession shop = live.open("shop")) {
        shop.run("CREATE SEQUENCE public.ids");
      }
      pair.replicate();

      try (Handover handover = new Handover(pair.copy, 0, new SessionPairs(pair.copy, 0))) {
        assertThat(handover.obstacles()).isEmpty();
        handover.prepare();
        Waits.Condition noneIsHeld =
            () ->
                live.column(
                        "postgres",
                        "SELECT pid FROM pg_stat_activity WHERE datname = 'shop' AND "
                            + "backend_type = 'client backend'")
                    .isEmpty();
        assertThat(
                pair.copy.live().waits().until(noneIsHeld, Duration.ofMillis(50), TestNode.LIMIT))
            .isTrue();
        assertThat(live.column("shop", "SELECT setval('public.ids', 77)")).containsExactly("77");

        handover.afterClose();
      }

      assertThat(FastShutdown.stop(pair.copy.server(), TestNode.LIMIT)).isTrue();
      pair.copy.start(Optional.empty());
      assertThat(
              new Databases(pair.copy.server()).column("shop", "SELECT last_value FROM public.ids"))
          .containsExactly("77");
    }
  }
}
