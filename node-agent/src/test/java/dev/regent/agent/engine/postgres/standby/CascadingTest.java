package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresView;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary a, its standby b, and c, which follows b and applies late. */
@Tag("process")
class CascadingTest {
  @Test
  void aStandbyStreamsThroughAnotherWhileThatIsThere() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      Job.Follow order = through(a, b);
      c.must(order);
      c.await(view -> streamsFrom(view, b));
      a.insert(1);
      awaitRows(c, 1);
      assertThat(receivers(a)).isEqualTo("b");
      assertThat(receivers(b)).isEqualTo("c");
      assertThat(b.query("SELECT active FROM pg_replication_slots WHERE slot_name = 'regent_c'"))
          .isEqualTo("t");
      c.must(order);
      assertThat(streamsFrom(c.view(), b)).as("the same order again changes nothing").isTrue();

      b.must(new Job.Kill());
      c.await(view -> streamsFrom(view, a));
      a.insert(2);
      awaitRows(c, 2);

      b.follow(a, Remedy.NONE);
      c.await(view -> streamsFrom(view, b));
      Lsn written = a.view().flushed().lsn();
      TestNode.await(
          () -> c.view().status().answers() && slotIsAt(a, written),
          "the primary keeps no WAL for who has it");

      c.cut();
      TestNode.await(() -> c.observe().cut().isPresent(), "cut");
      a.insert(3);
      c.must(new Job.Follow(a.upstream(), Remedy.NONE, true));
      assertThat(streamsFrom(c.view(), a)).isTrue();
      awaitRows(c, 3);
    }
  }

  @Test
  void aDelayedStandbyStaysDelayedWhateverHappens() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.insert(1);
      b.follow(a, Remedy.NONE);
      assertNoMissingFileIsLogged(b);
      b.engine.delay(Duration.ofHours(1));
      TestNode.await(() -> delay(b).equals("1h"), "the delay is in force");
      a.insert(2);
      Lsn written = a.view().flushed().lsn();
      b.await(view -> view.flushed().lsn().isAtLeast(written));
      assertThat(rows(b)).isEqualTo(1);

      b.must(new Job.Kill());
      b.restartEngine();
      b.must(new Job.Start());
      assertThat(delay(b)).as("before anybody said so").isEqualTo("1h");
      b.follow(a, Remedy.NONE);
      TestNode.await(() -> b.observe().appliesFirst(), "it applies before it asks for more");
      assertThat(rows(b)).isEqualTo(1);

      b.engine.delay(Duration.ZERO);
      awaitRows(b, 2);
      a.insert(3);
      awaitRows(b, 3);
      assertThat(b.observe().appliesFirst()).isFalse();

      b.engine.delay(Duration.ofHours(1));
      TestNode.await(() -> delay(b).equals("1h"), "the delay is in force again");
      a.insert(4);
      Lsn last = a.view().flushed().lsn();
      b.await(view -> view.flushed().lsn().isAtLeast(last));
      b.cut();
      b.engine.delay(Duration.ZERO);
      b.promote(3);
      assertThat(rows(b)).as("who is to be the primary applies all").isEqualTo(4);
    }
  }

  private static void assertNoMissingFileIsLogged(TestNode node) {
    assertThat(node.settings.logFile())
        .content()
        .contains("ready to accept")
        .doesNotContain("skipping missing");
  }

  private static Job.Follow through(TestNode primary, TestNode standby) {
    Job.Upstream from = primary.upstream();
    Job.Upstream other =
        new Job.Upstream(
            standby.id, standby.endpoint, from.systemId(), from.timeline(), from.promotedAt());
    return new Job.Follow(from, Remedy.NONE, true, Optional.of(other));
  }

  private static boolean streamsFrom(PostgresView view, TestNode node) {
    return view.receiver()
        .filter(receiver -> receiver.streaming() && receiver.source().equals(node.id))
        .isPresent();
  }

  private static String receivers(TestNode node) {
    return ask(
        node,
        "SELECT string_agg(application_name, ',') FROM pg_stat_replication"
            + " WHERE state = 'streaming'");
  }

  private static void awaitRows(TestNode node, int count) {
    TestNode.await(() -> rows(node) == count, count + " rows on " + node.id);
  }

  private static int rows(TestNode node) {
    return Integer.parseInt(ask(node, "SELECT count(*) FROM rows"));
  }

  private static String delay(TestNode node) {
    return ask(node, "SHOW recovery_min_apply_delay");
  }

  private static boolean slotIsAt(TestNode primary, Lsn position) {
    return ask(
            primary,
            "SELECT restart_lsn >= '%s'::pg_lsn FROM pg_replication_slots WHERE slot_name = '%s'"
                .formatted(position, "regent_c"))
        .equals("t");
  }

  private static String ask(TestNode node, String sql) {
    try {
      return node.query(sql);
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }
}
