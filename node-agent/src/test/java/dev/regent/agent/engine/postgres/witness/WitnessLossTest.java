package dev.regent.agent.engine.postgres.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.commits.WitnessLossCheck;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.standby.LostWalTest;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.WarningCode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("witness-wal")
@DisplayName("A2: the primary reports WAL that it has lost and that the witness had")
class WitnessLossTest {
  private static final long SEGMENT_BYTES = 16L << 20;

  /** After a switch the store ends at a page boundary, as it may in the middle of a record. */
  @ParameterizedTest
  @ValueSource(strings = {"SELECT 1", "SELECT pg_switch_wal()"})
  void aPrimaryFromAnOlderSnapshotReportsTheLoss(String last) throws Exception {
    try (WitnessFixture given = new WitnessFixture()) {
      given.standIn();
      Path snapshot = LostWalTest.takeSnapshot(given.a);
      given.a.insert(1);
      given.run(last);
      Lsn end = given.a.view().flushed().lsn();
      TestNode.await(() -> given.marked().isAtLeast(end), "the store has all WAL");
      given.losePrimary();
      LostWalTest.revert(given.a, snapshot);
      LostWalTest.restart(given.a, 2, 3);
      given.relay();
      assertThat(reportsLoss(given)).isTrue();
    }
  }

  /** The record loses its second segment, and the receiver's copy ends with the first one. */
  @Test
  void aRecordThatACrashCutOffIsNoLoss() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();
      Lsn end =
          Lsn.parse(a.query("SELECT pg_logical_emit_message(true, 'test', repeat('x', 17 << 20))"));
      a.must(new Job.Kill());
      Layout layout = Layout.of(a.settings);
      TimelineId old = new TimelineId(2);
      Lsn cut = new Lsn(end.value() & -SEGMENT_BYTES);
      Files.delete(
          layout.wal().resolve(new WalFiles(layout.wal(), SEGMENT_BYTES).segmentName(old, cut)));
      LostWalTest.restart(a, 2, 3);

      WitnessLossCheck check = new WitnessLossCheck(a.engine.server(), SEGMENT_BYTES);
      assertThat(check.lossInStream(old.next(), new WalPosition(old, cut))).isEmpty();
      assertThat(check.lossInStream(old.next(), new WalPosition(old, end))).isPresent();
    }
  }

  private static boolean reportsLoss(WitnessFixture given) {
    return given.a.engine.warnings().now().stream()
        .anyMatch(warning -> warning.is(WarningCode.WITNESSED_COMMITS_LOST));
  }
}
