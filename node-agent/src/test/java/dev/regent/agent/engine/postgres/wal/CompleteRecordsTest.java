package dev.regent.agent.engine.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the results with pg_walinspect, which reads WAL as recovery does. */
@Tag("process")
class CompleteRecordsTest {
  private static final long SEGMENT_BYTES = 16L << 20;

  @Test
  void whereverReceivedWalEndsItsLastWholeRecordIsFound() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      execute(a, "CREATE EXTENSION pg_walinspect");
      a.query("SELECT pg_switch_wal()");
      a.insert(1);
      Lsn from = a.view().flushed().lsn();
      for (int bytes : List.of(10, 8_100, 8_200, 30_000, 17_000_000, 8_000)) {
        a.query("SELECT pg_logical_emit_message(false, 'x', repeat('y', " + bytes + "))");
        a.insert(bytes);
      }
      a.query("SELECT pg_switch_wal()");
      a.insert(2);
      Lsn to = a.view().flushed().lsn();
      NavigableSet<Lsn> ends = ends(a, from, to);
      assertThat(ends).hasSizeGreaterThan(20).contains(to);

      WalFiles wal = new WalFiles(Layout.of(a.settings).wal(), SEGMENT_BYTES);
      CompleteRecords records = new CompleteRecords(TestFiles.OWN, wal, new TimelineId(2));
      for (Lsn cut : cuts(ends).toList()) {
        Lsn last = isPadding(ends, cut) ? cut : ends.floor(cut);
        assertThat(records.endBefore(cut)).as("cut at %s", cut).isEqualTo(last);
      }
    }
  }

  /** PostgreSQL 19 has moved the flag of a page that replaces the lost rest of a record. */
  @ParameterizedTest
  @Tag("versions")
  @ValueSource(ints = {18, 19})
  void aRecordWhoseRestWasLostInACrashDoesNotCount(int major) throws Exception {
    assumeThat(Programs.areIn(Programs.of(major))).isTrue();
    try (TestCluster cluster = new TestCluster(Programs.of(major), "replica", List.of("a"))) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      execute(a, "CHECKPOINT");
      long end =
          Lsn.parse(
                  a.query(
                      "SELECT pg_logical_emit_message(false, 'x', repeat('y', 17000000), true)"))
              .value();
      a.must(new Job.Kill());
      Layout layout = Layout.of(a.settings);
      WalFiles wal = new WalFiles(layout.wal(), SEGMENT_BYTES);
      CompleteRecords records = new CompleteRecords(TestFiles.OWN, wal, new TimelineId(2));
      Lsn lost = new Lsn(end - end % SEGMENT_BYTES);
      Lsn lastWhole = records.endBefore(lost);
      Files.delete(layout.wal().resolve(wal.segmentName(new TimelineId(2), lost)));
      Files.delete(layout.data().resolve(Layout.SIGNAL));

      List<String> recovery =
          List.of(
              a.settings.program("postgres"),
              "--single",
              "-D" + layout.data(),
              "--wal_keep_size=1GB",
              "postgres");
      a.engine.server().helpers().run(Tool.TRIAL, recovery, TestNode.LIMIT);

      Lsn inFirstRecord = new Lsn(wal.dataFrom(lost.value()) + 8);
      assertThat(records.endBefore(inFirstRecord)).isEqualTo(lastWhole).isNotEqualTo(lost);
    }
  }

  /** A record that switches segments is complete, although it extends to the end of its segment. */
  private static boolean isPadding(NavigableSet<Lsn> ends, Lsn cut) {
    Lsn next = ends.higher(cut);
    return next != null && !ends.contains(cut) && next.value() % SEGMENT_BYTES == 0;
  }

  private static void execute(TestNode node, String sql) throws SQLException {
    try (Connection admin = node.admin()) {
      admin.createStatement().execute(sql);
    }
  }

  private static NavigableSet<Lsn> ends(TestNode node, Lsn from, Lsn to) throws Exception {
    String list =
        node.query(
            "SELECT string_agg(end_lsn::text, ',') FROM pg_get_wal_records_info('%s', '%s')"
                .formatted(from, to));
    return Stream.of(list.split(",", -1))
        .map(Lsn::parse)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the positions at which to cut the stream: every end of a record, every page boundary
   * near one, and a sample of the boundaries inside a long record.
   */
  private static Stream<Lsn> cuts(NavigableSet<Lsn> ends) {
    long first = ends.first().value() / WalFiles.PAGE + 1;
    long last = ends.last().value() / WalFiles.PAGE;
    return Stream.concat(
        ends.stream(),
        LongStream.rangeClosed(first, last)
            .mapToObj(page -> new Lsn(page * WalFiles.PAGE))
            .filter(page ->
                page.value() / WalFiles.PAGE % 61 == 0
                    || page.value() - ends.floor(page).value() < 4 * WalFiles.PAGE));
  }
}
