package dev.regent.agent.engine.postgres.standby;

import static dev.regent.agent.engine.postgres.standby.RejoinTest.rows;
import static dev.regent.agent.engine.postgres.standby.StandbyTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.wal.AcknowledgedPosition;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.protocol.wal.WalHistory;
import java.sql.Connection;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("volumes")
@DisplayName("A2: commits that a server has made without Regent stay until an operator chooses")
class PromotedByHandTest {
  private static final String CODE = "promoted-by-hand";

  private TestCluster cluster;
  private TestNode a;
  private TestNode b;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster("a", "b");
    a = cluster.get(0);
    b = cluster.get(1);
    a.becomeFirstPrimary();
    a.insert(1);
    b.follow(a, Remedy.NONE);
    Lsn end = a.view().flushed().lsn();
    b.await(view -> view.replayed().isAtLeast(end));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void theCommitsStayAlthoughThePrimaryHasTakenTheSameTimelineNumber() throws Exception {
    promoteByHand();
    try (Connection admin = b.admin()) {
      admin
          .createStatement()
          .execute("SET synchronous_commit = local; INSERT INTO rows VALUES (2)");
    }
    b.must(new Job.Kill());
    LostWalTest.restart(a, 2, 3);
    a.insert(3);

    for (Remedy remedy : Remedy.values()) {
      assertRefused(b.run(follow(remedy)), CODE);
      b.must(new Job.Kill());
      b.restartEngine();
    }

    b.must(new Job.Start());
    assertThat(rows(b)).isEqualTo("1,2");
    assertThat(b.observe().history().flatMap(WalHistory::byHandFrom)).contains(new TimelineId(3));
    b.must(new Job.Reinitialize(b.next(), follow(Remedy.REWIND), Optional.empty()));
    assertThat(rows(b)).isEqualTo("1,3");
    assertThat(b.observe().history().orElseThrow().promotedByHand()).isFalse();
    assertThat(b.root.resolve("data.regent_kept/PG_VERSION")).exists();
  }

  @Test
  void aServerThatHasCommittedNothingRejoins() throws Exception {
    promoteByHand();
    b.must(new Job.Kill());
    a.insert(3);

    b.follow(a, Remedy.REWIND);

    Lsn end = a.view().flushed().lsn();
    b.await(view -> view.replayed().isAtLeast(end));
    assertThat(rows(b)).isEqualTo("1,3");
    assertThat(b.observe().history().orElseThrow().promotedByHand()).isFalse();
  }

  @Test
  void aFormerPrimaryStaysIfItKnowsThatItsWalWasAcknowledged() throws Exception {
    b.cut();
    a.insert(2);
    var known =
        new AcknowledgedPosition(
            new Token(a.next()), a.upstream().systemId(), a.view().flushed(), true);
    a.engine.readAcknowledgedFrom(() -> AcknowledgedWal.NONE.with(new FormationId("f00d"), known));
    a.must(new Job.Kill());
    b.promote(3);
    b.sync(SyncRule.NONE);

    assertRefused(a.run(new Job.Follow(b.upstream(), Remedy.REWIND, true)), "primary-lost-wal");

    assertThat(rows(a)).isEqualTo("1,2");
  }

  private void promoteByHand() throws Exception {
    b.cut();
    assertThat(b.query("SELECT pg_promote()")).isEqualTo("t");
  }

  private Job.Follow follow(Remedy remedy) {
    return new Job.Follow(a.upstream(), remedy, true);
  }
}
