package dev.regent.agent.engine.postgres.slots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class SlotFailoverTest {
  private static final int FIRST_WITH_SYNCHRONISED_SLOTS = 17;

  private static final String ANCHORS =
      "SELECT count(*) FROM pg_replication_slots WHERE slot_name ~ '^regentlogical_'";
  private static final String IN_USE =
      "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'cdc' AND active";
  private static final String CONFIRMED =
      "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'cdc'";
  static final String SLOTS =
      "SELECT coalesce(string_agg(slot_name, ',' ORDER BY slot_name), '')"
          + " FROM pg_replication_slots WHERE slot_name !~ '^regent'";

  @Test
  void usersSlotsFollowAFailoverWithoutAGapAndLeaveTheOldPrimary() throws Exception {
    try (TestCluster cluster = cluster()) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      a.query("SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')");
      a.query("SELECT pg_create_physical_replication_slot('archive', true)");
      b.query("SELECT pg_drop_replication_slot('regentlogical_b')");
      b.must(new Job.Kill());
      b.follow(a, Remedy.NONE);
      a.insert(1);
      assertThat(changes(a)).contains("id[integer]:1").doesNotContain("id[integer]:2");
      a.insert(2);
      String read = Lsn.parse(a.query(CONFIRMED)).toString();
      until(
          () -> knows(b, 2) && SlotNotes.read(Layout.of(b.settings)).text().contains(read),
          a,
          b,
          "b knows how far the consumer has read");

      b.cut();
      a.must(new Job.Kill());
      b.promote(3);
      assertThat(b.query(SLOTS)).as("slots before any client is admitted").isEqualTo("archive,cdc");
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      alter(b);
      b.insert(3);
      assertThat(changes(b)).contains("id[integer]:2", "id[integer]:3").doesNotContain(":1");

      a.follow(b, Remedy.COPY);
      until(() -> a.query(SLOTS).equals("archive"), b, a, "a has a copy of the physical slot only");
      assertThat(a.observe().warnings()).isEmpty();
      assertThat(b.observe().warnings()).isEmpty();
    }
  }

  @Test
  void aSlotThatOnlyTheOldPrimaryKnewIsGivenOver() throws Exception {
    try (TestCluster cluster = cluster()) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      until(() -> a.query(ANCHORS).equals("2"), a, a, "a has its own logical slots");
      b.follow(a, Remedy.NONE);
      a.query("SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')");
      a.insert(1);
      a.must(new Job.Restart(a.next()));
      b.cut();
      b.promote(3);
      assertThat(b.query(SLOTS)).isEmpty();
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      a.follow(b, Remedy.NONE);
      b.insert(2);
      until(() -> b.query(SLOTS).equals("cdc") && a.query(SLOTS).isEmpty(), a, b, "b has the slot");
      assertThat(changes(b)).contains("id[integer]:1", "id[integer]:2");
    }
  }

  @Test
  void anAnchorStaysBehindEveryConsumerAndWhatMayHaveBegunSince() {
    UserSlot slow = new UserSlot("cdc", "pgoutput", Lsn.parse("0/30"), "shop");
    UserSlot quick = new UserSlot("sub", "pgoutput", Lsn.parse("0/70"), "shop");
    UserSlot physical = new UserSlot("archive", "", Lsn.parse("0/10"), "");
    assertThat(AnchorSchedule.target(Lsn.parse("0/50"), List.of(physical, slow, quick)))
        .isEqualTo(slow.position());
    assertThat(AnchorSchedule.target(Lsn.parse("0/50"), List.of(physical, quick)))
        .isEqualTo(Lsn.parse("0/50"));
  }

  @Test
  void aSubscriberThatGotWhatTheDatabaseLostIsToldOf() throws Exception {
    try (TestCluster cluster = cluster()) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      a.query("SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')");
      a.query("SELECT pg_create_physical_replication_slot('archive', true)");
      until(() -> knows(b, 2), a, b, "b can take over the slots of a");
      b.cut();
      a.insert(1);
      String got = a.query("SELECT pg_current_wal_insert_lsn()");
      a.must(new Job.Kill());
      b.promote(3);
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      until(() -> seenAs(b) == SlotNotes.Seen.PRIMARY, b, b, "b has made its slots");

      Process subscriber = receive(b, got);
      try {
        until(() -> !b.observe().warnings().isEmpty(), b, b, "b says so");
        assertThat(b.observe().warnings().getFirst().code()).isEqualTo("subscriber-ahead");
      } finally {
        subscriber.destroy();
      }
    }
  }

  @Test
  void slotsThatPostgresqlSynchronisesItselfAreLeftToIt() throws Exception {
    Path programs = Programs.of(FIRST_WITH_SYNCHRONISED_SLOTS);
    assumeThat(Programs.areIn(programs)).isTrue();
    try (TestCluster cluster = new TestCluster(programs, "logical", List.of("a", "b"))) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      try (Connection admin = b.admin()) {
        admin.createStatement().execute("ALTER SYSTEM SET hot_standby_feedback = on");
        admin.createStatement().execute("ALTER SYSTEM SET sync_replication_slots = on");
        admin.createStatement().execute("SELECT pg_reload_conf()");
      }
      a.query(
          "SELECT pg_create_logical_replication_slot('cdc', 'test_decoding', failover => true)");
      String synced = "SELECT count(*) FROM pg_replication_slots WHERE synced AND NOT temporary";
      until(() -> b.query(synced).equals("1") && knows(b, 1), a, b, "b has the slot");
      a.insert(1);

      b.cut();
      a.must(new Job.Kill());
      b.promote(3);
      b.sync(SyncRule.NONE);
      b.must(new Job.Open());
      until(() -> seenAs(b) == SlotNotes.Seen.PRIMARY, b, b, "b has all slots");
      assertThat(b.query(SLOTS)).isEqualTo("cdc");
      assertThat(changes(b)).contains("id[integer]:1");
    }
  }

  @Test
  void anOldPrimarysIdleSlotsDoNotHoldBackVacuum() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      try (Connection admin = b.admin()) {
        admin.createStatement().execute("ALTER SYSTEM SET hot_standby_feedback = on");
      }
      b.must(new Job.Reload(b.next()));
      String held = "SELECT count(xmin) || ' of ' || count(*) FROM pg_replication_slots";
      until(() -> a.query(held).equals("1 of 1"), a, b, "the slot of b has an xmin");
      a.query("SELECT pg_create_physical_replication_slot('abandoned', true)");
      b.cut();
      a.insert(1);
      try (Sessions sessions = new Sessions(a.settings)) {
        until(
            () -> IdleSlots.of(sessions.working(), List.of()).size() == 2, a, b, "two idle slots");
        assertThat(IdleSlots.of(sessions.working(), List.of()))
            .map(slot -> slot.name() + " " + slot.holdsVacuum())
            .containsExactly("abandoned false", "regent_b true");
      }
      a.query("SELECT pg_drop_replication_slot('abandoned')");

      a.must(new Job.Kill());
      a.must(new Job.Start());

      until(() -> a.query(held).equals("0 of 1"), a, b, "the slot is there without an xmin");
    }
  }

  private static TestCluster cluster() throws IOException {
    return new TestCluster(Programs.chosen(), "logical", List.of("a", "b"));
  }

  private static Process receive(TestNode from, String position) throws IOException {
    return new ProcessBuilder(
            from.settings.program("pg_recvlogical"),
            "--dbname=host=127.0.0.1 port=%d user=app password=app dbname=postgres"
                .formatted(from.endpoint.port()),
            "--slot=cdc",
            "--start",
            "--startpos=" + position,
            "--file=-")
        .inheritIO()
        .start();
  }

  /** Changes the table. Decoding of earlier WAL must still see its old definition. */
  private static void alter(TestNode node) throws SQLException {
    try (Connection client = node.client()) {
      client.createStatement().execute("ALTER TABLE rows ADD COLUMN note text");
      client.createStatement().execute("VACUUM pg_attribute");
    }
  }

  static String changes(TestNode node) throws SQLException {
    until(() -> node.query(IN_USE).equals("0"), node, node, "the slot is free");
    return node.query(
        "SELECT string_agg(data, ' ') FROM pg_logical_slot_get_changes('cdc', NULL, NULL)");
  }

  static boolean knows(TestNode standby, int slots) throws IOException {
    SlotNotes notes = SlotNotes.read(Layout.of(standby.settings));
    return notes.as() == SlotNotes.Seen.STANDBY && notes.slots().size() == slots;
  }

  private static SlotNotes.Seen seenAs(TestNode node) throws IOException {
    return SlotNotes.read(Layout.of(node.settings)).as();
  }

  interface Condition {
    boolean holds() throws Exception;
  }

  /** Waits for the condition while both nodes keep probing their servers. */
  static void until(Condition condition, TestNode one, TestNode other, String what) {
    TestNode.await(
        () -> {
          one.observe();
          other.observe();
          try {
            return condition.holds();
          } catch (Exception failed) {
            throw new IllegalStateException(failed);
          }
        },
        what);
  }
}
