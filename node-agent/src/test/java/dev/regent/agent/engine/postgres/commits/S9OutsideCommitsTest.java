package dev.regent.agent.engine.postgres.commits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.Writer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

@Tag("process")
@DisplayName("S9: nothing that depends on unconfirmed WAL leaves the primary")
class S9OutsideCommitsTest {
  static List<Path> programs() {
    return Programs.all();
  }

  @Test
  void consumersSubscriptionsAndSequencesWait() throws Exception {
    onEveryVersion(Programs.chosen());
  }

  @Tag("versions")
  @ParameterizedTest
  @MethodSource("programs")
  void onEveryVersion(Path programs) throws Exception {
    try (TestCluster source = new TestCluster(programs, "logical", List.of("p"));
        TestCluster target = new TestCluster(programs, "replica", List.of("s"))) {
      TestNode publisher = source.get(0);
      TestNode subscriber = target.get(0);
      publisher.becomeFirstPrimary();
      subscriber.becomeFirstPrimary();
      Nodes.execute(publisher, "CREATE SEQUENCE numbers");
      Nodes.subscribe(publisher, subscriber);

      aConsumerGetsNoUnconfirmedRow(publisher, subscriber);
      aSubscriptionConfirmsNoUnconfirmedRow(publisher, subscriber);
      Nodes.execute(subscriber, "DROP SUBSCRIPTION s");
      aQueryReturnsNoUnconfirmedResult(publisher);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void thePostmastersDeathReleasesNothing(boolean ofPublisher) throws Exception {
    try (TestCluster source = new TestCluster(Programs.chosen(), "logical", List.of("p"));
        TestCluster target = new TestCluster(Programs.chosen(), "replica", List.of("s"))) {
      TestNode publisher = source.get(0);
      TestNode subscriber = target.get(0);
      publisher.becomeFirstPrimary();
      subscriber.becomeFirstPrimary();
      Nodes.subscribe(publisher, subscriber);
      TestNode dying = ofPublisher ? publisher : subscriber;
      dying.sync(SyncRule.BLOCK);
      Nodes.execute(publisher, "SET synchronous_commit = local", "INSERT INTO rows VALUES (1)");
      String end = publisher.query("SELECT pg_current_wal_flush_lsn()");
      Nodes.awaitTrue(dying, "SELECT count(*) = 1 " + Nodes.WAITING);

      Nodes.killPostmasterOfWaiter(dying);

      if (ofPublisher) {
        Nodes.awaitTrue(subscriber, "SELECT count(received_lsn) = 0 FROM pg_stat_subscription");
        assertThat(subscriber.query("SELECT count(*) FROM rows")).isEqualTo("0");
      } else {
        String slot = " FROM pg_replication_slots WHERE slot_name = 's'";
        Nodes.awaitTrue(publisher, "SELECT NOT active" + slot);
        assertThat(publisher.query("SELECT confirmed_flush_lsn < '" + end + "'" + slot))
            .isEqualTo("t");
      }
    }
  }

  /** The commit record begins where the WAL sender was when it sent its last keepalive. */
  @Test
  void aKeepaliveVouchesForNoLaterCommit() throws Exception {
    try (TestCluster source = new TestCluster(Programs.chosen(), "logical", List.of("p", "b"));
        TestCluster target = new TestCluster(Programs.chosen(), "replica", List.of("s"))) {
      TestNode publisher = source.get(0);
      TestNode standby = source.get(1);
      TestNode subscriber = target.get(0);
      publisher.becomeFirstPrimary();
      standby.follow(publisher, Remedy.NONE);
      publisher.sync(new SyncRule(1, List.of(standby.id)));
      subscriber.becomeFirstPrimary();
      Nodes.subscribe(publisher, subscriber);
      String receiver = standby.query("SELECT pid FROM pg_stat_wal_receiver");
      try (Connection client = publisher.admin()) {
        client.setAutoCommit(false);
        client.createStatement().execute("SET synchronous_commit = local");
        client.createStatement().execute("INSERT INTO rows VALUES (1)");
        publisher.query("SELECT pg_logical_emit_message(true, 'flush', txid_current()::text)");
        String end = publisher.query("SELECT pg_current_wal_flush_lsn()");
        Nodes.awaitTrue(
            subscriber, "SELECT latest_end_lsn >= '%s' FROM pg_stat_subscription".formatted(end));
        Nodes.signal("STOP", receiver);
        client.commit();

        Nodes.awaitTrue(publisher, "SELECT bool_or(backend_type = 'walsender') " + Nodes.WAITING);
        assertThat(subscriber.query("SELECT count(*) FROM rows")).isEqualTo("0");
      } finally {
        Nodes.signal("CONT", receiver);
      }
      Nodes.awaitTrue(subscriber, "SELECT count(*) = 1 FROM rows");
    }
  }

  @Test
  void aStricterRuleLeavesASlowConsumerConnected() throws Exception {
    try (TestCluster source = new TestCluster(Programs.chosen(), "logical", List.of("p"));
        TestCluster target = new TestCluster(Programs.chosen(), "replica", List.of("s"))) {
      TestNode publisher = source.get(0);
      TestNode subscriber = target.get(0);
      publisher.becomeFirstPrimary();
      subscriber.becomeFirstPrimary();
      Nodes.subscribe(publisher, subscriber);
      String streaming = "FROM pg_stat_replication WHERE state = 'streaming'";
      Nodes.awaitTrue(publisher, "SELECT count(*) = 1 " + streaming);
      String sender = publisher.query("SELECT pid " + streaming);
      Nodes.signal("STOP", sender);
      try {
        publisher.sync(SyncRule.BLOCK);
      } finally {
        Nodes.signal("CONT", sender);
      }

      publisher.sync(SyncRule.NONE);
      publisher.insert(1);
      Nodes.awaitTrue(subscriber, "SELECT count(*) = 1 FROM rows");
      assertThat(publisher.query("SELECT pid " + streaming)).isEqualTo(sender);
    }
  }

  private static void aConsumerGetsNoUnconfirmedRow(TestNode publisher, TestNode subscriber)
      throws SQLException {
    publisher.sync(SyncRule.BLOCK);
    Nodes.execute(publisher, "SET synchronous_commit = local", "INSERT INTO rows VALUES (1)");

    Nodes.awaitTrue(publisher, "SELECT bool_or(backend_type = 'walsender') " + Nodes.WAITING);
    assertThat(subscriber.query("SELECT count(*) FROM rows")).isEqualTo("0");

    publisher.sync(SyncRule.NONE);
    Nodes.awaitTrue(subscriber, "SELECT count(*) = 1 FROM rows");
  }

  private static void aSubscriptionConfirmsNoUnconfirmedRow(TestNode publisher, TestNode subscriber)
      throws SQLException {
    subscriber.sync(SyncRule.BLOCK);
    publisher.insert(2);
    String confirmed =
        "SELECT confirmed_flush_lsn >= '%s' FROM pg_replication_slots WHERE slot_name = 's'"
            .formatted(publisher.query("SELECT pg_current_wal_flush_lsn()"));

    Nodes.awaitTrue(subscriber, "SELECT count(*) = 1 " + Nodes.WAITING);
    assertThat(publisher.query(confirmed)).isEqualTo("f");

    subscriber.sync(SyncRule.NONE);
    Nodes.awaitTrue(publisher, confirmed);
  }

  private static void aQueryReturnsNoUnconfirmedResult(TestNode node) throws Exception {
    node.query("SELECT pg_create_logical_replication_slot('polled', 'test_decoding')");
    node.sync(SyncRule.BLOCK);
    try (Connection client = node.client()) {
      client.setAutoCommit(false);
      client.createStatement().execute("INSERT INTO rows VALUES (100 + nextval('numbers'))");
      client.createStatement().execute("TABLE rows");
      client.rollback();
      String changes = "SELECT pg_logical_slot_get_changes('polled', NULL, NULL)";
      String fetch = "DECLARE c CURSOR FOR " + changes + "; FETCH ALL c";
      for (String query : List.of("SELECT nextval('numbers')", changes, fetch)) {
        Statement statement = client.createStatement();
        Future<?> result = Nodes.startWaiting(node, () -> statement.execute(query));
        statement.cancel();
        assertThatThrownBy(result::get).hasMessageContaining("canceling statement");
        client.rollback();
      }
      PGConnection driver = client.unwrap(PGConnection.class);
      String copy = "COPY (" + changes + ") TO STDOUT";
      Future<?> copied =
          Nodes.startWaiting(node, () -> driver.getCopyAPI().copyOut(copy, Writer.nullWriter()));
      driver.cancelQuery();
      assertThatThrownBy(copied::get).hasMessageContaining("canceling statement");
      client.rollback();
      Future<?> number =
          Nodes.startWaiting(
              node, () -> client.createStatement().execute("SELECT nextval('numbers')"));
      node.sync(SyncRule.NONE);
      number.get();
    }
  }
}
