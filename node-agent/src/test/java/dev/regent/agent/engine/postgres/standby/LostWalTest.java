package dev.regent.agent.engine.postgres.standby;

import static dev.regent.agent.engine.postgres.standby.RejoinTest.rows;
import static dev.regent.agent.engine.postgres.standby.StandbyTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("volumes")
@DisplayName("A2: a standby that has WAL which the primary has lost stays as it is")
public class LostWalTest {
  private static final String CODE = "primary-lost-wal";

  @Test
  void theStandbyIsKeptThroughRestartsUntilItIsReinitialized() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      loseSecondRow(a, b);
      for (Remedy remedy : Remedy.values()) {
        assertRefused(b.run(follow(a, remedy)), CODE);
      }

      restart(a, 3, 4);
      b.must(new Job.Kill());
      b.restartEngine();
      assertRefused(b.run(follow(a, Remedy.REWIND)), CODE);
      assertThat(rows(b)).isEqualTo("1,2");
      assertThat(b.observe().directoryIntact()).isTrue();

      b.must(new Job.Reinitialize(b.next(), follow(a, Remedy.REWIND), Optional.empty()));
      assertThat(rows(b)).isEqualTo("1,3");
      assertThat(b.root.resolve("data.regent_kept/PG_VERSION")).exists();
    }
  }

  @Test
  void theLossIsFoundAfterAFailoverAndEndsWithThePromotionOfTheStandby() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      c.follow(a, Remedy.NONE);
      c.cut();
      loseSecondRow(a, b);
      c.follow(a, Remedy.NONE);
      failOver(a, c, 4);
      assertRefused(b.run(follow(c, Remedy.REWIND)), CODE);

      b.cut();
      c.must(new Job.Kill());
      b.must(
          new Job.Promote(
              new Token(b.next()), new TimelineId(5), SyncRule.BLOCK, Optional.empty(), true),
          JobResult.Promoted.class);
      open(b);
      a.follow(b, Remedy.REWIND);
      assertThat(rows(a)).isEqualTo("1,2");
    }
  }

  @Test
  void aNodeOfTheOtherSiteTakesANewCopyAndKeepsItsDirectory() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      loseSecondRow(a, b);
      b.must(new Job.Follow(a.upstream(), Remedy.COPY, true, Optional.empty(), true, List.of()));
      assertThat(rows(b)).isEqualTo("1,3");
      assertThat(b.root.resolve("data.regent_kept/PG_VERSION")).exists();
    }
  }

  /** Node c returns to the primary that it last followed, and restarts lie on both sides. */
  @Test
  void walThatAFailoverLeftBehindIsRewound() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b", "c")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      TestNode c = cluster.get(2);
      a.becomeFirstPrimary();
      restart(a, 2, 3);
      a.insert(1);
      b.follow(a, Remedy.NONE);
      c.follow(a, Remedy.NONE);
      b.cut();
      insertAndStream(a, c, 2);
      c.cut();
      failOver(a, b, 4);
      a.follow(b, Remedy.REWIND);
      failOver(b, a, 5);
      restart(a, 5, 6);
      c.follow(a, Remedy.REWIND);
      assertThat(rows(c)).isEqualTo("1");
    }
  }

  /** The primary returns from a snapshot that has row 1 and lacks row 2, and commits row 3. */
  private static void loseSecondRow(TestNode primary, TestNode standby) throws Exception {
    primary.insert(1);
    Path snapshot = takeSnapshot(primary);
    insertAndStream(primary, standby, 2);
    standby.cut();
    revert(primary, snapshot);
    restart(primary, 2, 3);
    primary.insert(3);
  }

  /** The server is idle, so the copy is as good as a snapshot. */
  public static Path takeSnapshot(TestNode node) throws Exception {
    Path data = node.settings.dataDirectory();
    Path snapshot = node.root.resolve("snapshot");
    Process cp = new ProcessBuilder("cp", "-a", data.toString(), snapshot.toString()).start();
    assertThat(cp.waitFor()).isZero();
    return snapshot;
  }

  public static void revert(TestNode node, Path snapshot) throws Exception {
    node.must(new Job.Kill());
    TestFiles.deleteTree(node.settings.dataDirectory());
    Files.move(snapshot, node.settings.dataDirectory());
  }

  private static void insertAndStream(TestNode primary, TestNode standby, int row)
      throws Exception {
    primary.insert(row);
    Lsn end = primary.view().flushed().lsn();
    standby.await(view -> view.replayed().isAtLeast(end));
  }

  public static void restart(TestNode primary, int from, int to) {
    primary.must(new Job.Kill());
    primary.must(new Job.Start());
    Optional<TimelineId> own = Optional.of(new TimelineId(from));
    primary.must(
        new Job.Promote(new Token(primary.next()), new TimelineId(to), SyncRule.BLOCK, own, false),
        JobResult.Promoted.class);
    open(primary);
  }

  private static void failOver(TestNode from, TestNode to, int timeline) {
    to.cut();
    from.must(new Job.Kill());
    to.promote(timeline);
    open(to);
  }

  private static void open(TestNode primary) {
    primary.sync(SyncRule.NONE);
    primary.must(new Job.Open());
  }

  private static Job.Follow follow(TestNode primary, Remedy remedy) {
    return new Job.Follow(primary.upstream(), remedy, true);
  }
}
