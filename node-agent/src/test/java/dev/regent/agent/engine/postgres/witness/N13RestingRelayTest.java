package dev.regent.agent.engine.postgres.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The relay sends nothing while the standby keeps up with much WAL, and wakes when it is needed.
 */
@Tag("witness-wal")
class N13RestingRelayTest {
  @Test
  void aStoreThatHasSkippedWalStillCompletesTheStandby() throws Exception {
    try (WitnessFixture pair = new WitnessFixture()) {
      pair.a.sync(new SyncRule(1, List.of(pair.b.id)));
      StoreId store = pair.stored().orElseThrow().id();
      TestNode.await(() -> hasSkippedAfterWriting(pair), "the store has skipped a segment");
      pair.a.insert(1);

      pair.standIn();
      pair.a.insert(2);
      assertThat(pair.stored().orElseThrow().id()).isEqualTo(store);
      pair.losePrimary();
      pair.restartStore();

      assertThat(pair.fetch()).isEqualTo(new JobResult.Done());
      assertThat(pair.b.query("SELECT sum(id) FROM rows")).isEqualTo("3");
    }
  }

  @Test
  void aModerateLoadReachesTheStoreInBursts() throws Exception {
    try (WitnessFixture pair = new WitnessFixture()) {
      pair.a.sync(new SyncRule(1, List.of(pair.b.id)));
      TestNode.await(() -> restAfterWriting(pair).isPresent(), "the relay rests");
      Lsn first = pair.marked();

      TestNode.await(
          () -> restAfterWriting(pair).filter(end -> end.bytesSince(first) > 1 << 20).isPresent(),
          "the relay rests again, further on");

      assertThat(pair.files()).as("the store, which has skipped nothing").isNotEmpty();
    }
  }

  /** Writes at most 1 MB a second. */
  private static Optional<Lsn> restAfterWriting(WitnessFixture pair) {
    try {
      pair.run(
          "SELECT pg_sleep(0.25), pg_logical_emit_message(true, 'test', repeat('x', 1 << 18))");
      return pair.a.engine.witness().report().flatMap(RelayReport::restingAt);
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static boolean hasSkippedAfterWriting(WitnessFixture pair) {
    try {
      pair.run("SELECT pg_sleep(0.2)");
      pair.write(1);
      return pair.a.engine.witness().report().flatMap(RelayReport::restingAt).isPresent()
          && pair.files().isEmpty();
    } catch (NoSuchFileException beingEmptied) {
      return false;
    } catch (SQLException | IOException failed) {
      throw new IllegalStateException(failed);
    }
  }
}
