package dev.regent.agent.engine.postgres.standby;

import static dev.regent.agent.engine.postgres.standby.RestoreTest.lead;
import static dev.regent.agent.engine.postgres.standby.RestoreTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.archive.UnarchivedWal;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.primary.ReservedTimelinesTest;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.SetAsideWal;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The archive refuses a second copy of a file. Each row is in a WAL segment of its own. */
@Tag("process")
@Tag("archive-outage")
@DisplayName("D3: WAL that is not archived is kept and archived later")
class ArchiveOutageTest {
  private TestCluster cluster;
  private TestNode a;
  private TestNode b;
  private Path archive;
  private int rows;

  @BeforeEach
  void backUpAndLoseTheArchive() throws Exception {
    cluster = new TestCluster("a", "b");
    a = cluster.get(0);
    b = cluster.get(1);
    archive = ReservedTimelinesTest.archiving(a, "on");
    lead(a, 2);
    set(a, "wal_keep_size = 0");
    b.follow(a, Remedy.NONE);
    RestoreTest.backUp(a, a.root.resolve("backup"));
    write(a, "CREATE TABLE rows (id int)");
    String archived = addRow(a);
    await("the standby's note", () -> RestoreTest.notedBy(b).equals(archived));
    Files.move(archive, archive.resolveSibling("away"));
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void acrossASwitchoverRestartpointsAndARestart() throws Exception {
    String only = segmentThatOnlyThePrimaryHas();
    switchOver(a, b, 3);
    assertThat(Files.isSameFile(kept(a).resolve(only), wal(a).resolve(only))).as("linked").isTrue();
    a.guard.kill(false);
    a.restartEngine();
    a.follow(b, Remedy.NONE);
    removeAndOverwrite(only, a, b);
    awaitWarning(a, "archive_command fails");

    assertEveryRowIsRestored(b);
    await("recycling", () -> a.query("SHOW wal_recycle").equals("on"));
  }

  @Test
  void acrossAFailoverAndARewind() throws Exception {
    segmentThatOnlyThePrimaryHas();
    String shared = addRow(a);
    List<String> diverged = divergeAndFailOver();
    a.follow(b, Remedy.REWIND);
    assertThat(Layout.of(a.settings).sibling("kept")).as("a new copy").doesNotExist();
    assertThat(Files.getAttribute(kept(a).resolve(shared), "unix:nlink")).isEqualTo(1);
    assertThat(new ArchiveStatus(wal(a), TestFiles.OWN).waitingFiles()).isEmpty();

    assertEveryRowIsRestored(b);
    assertThat(archive.toFile().list()).doesNotContainAnyElementsOf(diverged);
  }

  @Test
  void acrossANewCopyAndTheExpiryOfTheOldOne() throws Exception {
    segmentThatOnlyThePrimaryHas();
    List<String> diverged = divergeAndFailOver();
    a.must(
        new Job.Reinitialize(
            a.next(), new Job.Follow(b.upstream(), Remedy.COPY, true), Optional.empty()));
    a.engine.expireKept(Duration.ZERO, Instant.now().plusSeconds(1));
    assertThat(Layout.of(a.settings).sibling("kept")).doesNotExist();

    assertEveryRowIsRestored(b);
    assertThat(archive.toFile().list()).doesNotContainAnyElementsOf(diverged);
  }

  @Test
  void onAFormerPrimaryThatHasARestoreCommand() throws Exception {
    String only = segmentThatOnlyThePrimaryHas();
    set(a, "restore_command = 'cp %s/%%f %%p'".formatted(archive));
    a.must(new Job.StopForSwitchover(b.id, TestNode.LIMIT, false), JobResult.Stopped.class);
    endOutage();
    b.cut();
    lead(b, 3);
    addRow(b);
    a.must(new Job.Start());

    write(a, "CHECKPOINT");
    assertThat(wal(a).resolve(only)).exists();
    a.follow(b, Remedy.NONE);
    assertEveryRowIsRestored(b);
  }

  @Test
  void onTheNewPrimaryIfTheOldOneNeverReturns() throws Exception {
    String received = addRow(a);
    awaitReplay(b, a);
    a.guard.kill(false);
    set(b, "wal_keep_size = '1GB'");
    b.cut();
    lead(b, 3);
    awaitWarning(b, "Archiving fails");
    b.restartEngine();
    set(b, "wal_keep_size = 0");
    set(b, "max_slot_wal_keep_size = 0");
    removeAndOverwrite(received, b, b);

    assertEveryRowIsRestored(b);
  }

  @Test
  void onAStandbyThroughRestartpointsIfThePrimarysDiskIsLost() throws Exception {
    String first = addRow(a);
    for (int round = 0; round < 2; round++) {
      addRow(a);
      write(a, "CHECKPOINT");
      awaitReplay(b, a);
      // A new engine maintains the slots at its first probe.
      b.restartEngine();
      b.observe();
      write(b, "CHECKPOINT");
    }
    assertThat(wal(b).resolve(first)).exists();

    a.guard.kill(false);
    b.cut();
    lead(b, 3);
    assertEveryRowIsRestored(b);
  }

  @Test
  void aStandbyThatGivesItUpSaysSoUntilItIsArchived() throws Exception {
    segmentThatOnlyThePrimaryHas();
    awaitWarning(b, "code=unarchived-wal-dropped");

    endOutage();
    a.query("SELECT pg_reload_conf()");
    await("the end of the warning", () -> !warnings(b).contains("unarchived-wal-dropped"));
  }

  @Test
  void withTheHistoryFilesOfSeveralSwitchoversAndRecyclingForcedOn() throws Exception {
    set(a, "wal_recycle = on");
    String only = segmentThatOnlyThePrimaryHas();
    switchOver(a, b, 4);
    removeAndOverwrite(only, a, b);
    switchOver(b, a, 5);

    assertEveryRowIsRestored(a);
  }

  @Test
  void anArchiveLibraryGetsItWhenTheNodeIsThePrimaryAgain() throws Exception {
    assumeTrue(Versions.of(Layout.of(a.settings)) >= 15, "archive_library needs PostgreSQL 15");
    segmentThatOnlyThePrimaryHas();
    switchOver(a, b, 3);
    Files.writeString(
        a.settings.dataDirectory().resolve("postgresql.conf"),
        "archive_command = ''\narchive_library = basic_archive\n"
            + "basic_archive.archive_directory = '%s'\n".formatted(archive),
        StandardOpenOption.APPEND);
    a.must(new Job.Reload(a.next()));
    awaitWarning(a, "switch over to this node");
    endOutage();
    switchOver(b, a, 4);

    assertEveryRowIsRestored(a);
  }

  @Test
  void aKeptSegmentThatALaterFailoverAbandonsIsSetAside() throws Exception {
    b.cut();
    String abandoned = addRow(a);
    a.guard.kill(false);
    // This is what the node keeps when it follows a third node, which is then lost.
    Lsn fork = WalFiles.startOf(abandoned, 16 << 20);
    new UnarchivedWal(a.engine.server())
        .keepWaiting(
            TimelineHistory.parse(new TimelineId(3), "2 " + new Lsn(fork.value() + (16 << 20))));
    lead(b, 4);
    endOutage();
    a.follow(b, Remedy.REWIND);

    awaitWarning(a, "not part of the current history");
    assertThat(new SetAsideWal(Layout.of(a.settings)).directory().resolve(abandoned)).exists();
    assertThat(archive.resolve(abandoned)).doesNotExist();
  }

  @Test
  void aReceivedSegmentThatTheArchiveHasAlreadyBlocksNothing() throws Exception {
    // The checkpoint after the promotion may come before Regent has kept the segments.
    set(b, "wal_keep_size = '1GB'");
    String duplicate = addRow(a);
    addRow(a);
    awaitReplay(b, a);
    a.guard.kill(false);
    endOutage();
    Files.copy(
        wal(a).resolve(duplicate), archive.resolve(duplicate), StandardCopyOption.COPY_ATTRIBUTES);
    b.cut();
    lead(b, 3);

    assertEveryRowIsRestored(b);
  }

  private String segmentThatOnlyThePrimaryHas() throws Exception {
    String segment = addRow(a);
    b.engine.server().needsRoom().set(true);
    awaitRemoval(segment, b, a);
    b.engine.server().needsRoom().set(false);
    return segment;
  }

  private void awaitRemoval(String segment, TestNode node, TestNode primary) throws Exception {
    addRow(primary);
    await(
        "the removal of " + segment,
        () -> {
          write(primary, "CHECKPOINT");
          awaitReplay(node, primary);
          write(node, "CHECKPOINT");
          return Files.notExists(wal(node).resolve(segment));
        });
  }

  /** Writes until every file that the node may have recycled has been used again. */
  private void removeAndOverwrite(String segment, TestNode node, TestNode primary)
      throws Exception {
    awaitRemoval(segment, node, primary);
    String last =
        node.query("SELECT max(substr(name, 9)) FROM pg_ls_waldir() WHERE length(name) = 24");
    await("the use of " + last, () -> addRow(primary).substring(8).compareTo(last) >= 0);
    awaitReplay(node, primary);
  }

  /** Returns the segments that the failover abandons. */
  private List<String> divergeAndFailOver() throws Exception {
    awaitReplay(b, a);
    set(b, "wal_keep_size = '1GB'");
    b.cut();
    List<String> diverged = List.of(addRow(a), addRow(a));
    rows -= diverged.size();
    a.guard.kill(false);
    lead(b, 3);
    addRow(b);
    return diverged;
  }

  private static void switchOver(TestNode from, TestNode to, int timeline) {
    from.must(new Job.StopForSwitchover(to.id, TestNode.LIMIT, false), JobResult.Stopped.class);
    to.cut();
    lead(to, timeline);
    from.must(new Job.Start());
    from.follow(to, Remedy.NONE);
  }

  private void assertEveryRowIsRestored(TestNode primary) throws Exception {
    endOutage();
    String last = addRow(primary);
    await(
        "the end of the backlog",
        () ->
            Files.exists(wal(primary).resolve("archive_status/" + last + ".done"))
                && RestoreTest.notedBy(primary).isEmpty()
                && Files.notExists(kept(a))
                && Files.notExists(kept(b)));
    assertThat(RestoreTest.restored(a, a.root.resolve("backup"), archive))
        .isEqualTo("false " + rows);
    await("the end of the warnings", () -> !(warnings(a) + warnings(b)).contains("unarchived-wal"));
  }

  private void endOutage() throws IOException {
    if (Files.notExists(archive)) {
      Files.move(archive.resolveSibling("away"), archive);
    }
  }

  private String addRow(TestNode primary) throws Exception {
    rows++;
    write(primary, "INSERT INTO rows VALUES (" + rows + ")");
    return primary.query("SELECT pg_walfile_name(pg_switch_wal())");
  }

  private static void set(TestNode node, String setting) throws Exception {
    write(node, "ALTER SYSTEM SET " + setting);
    node.must(new Job.Reload(node.next()));
  }

  private static void awaitReplay(TestNode node, TestNode primary) throws Exception {
    Lsn written = Lsn.parse(primary.query("SELECT pg_current_wal_flush_lsn()"));
    node.await(view -> view.replayed().isAtLeast(written));
  }

  private void awaitWarning(TestNode node, String text) throws Exception {
    await(text, () -> warnings(node).contains(text));
  }

  /** Observes both nodes meanwhile, because that starts their periodic checks. */
  private void await(String what, Callable<Boolean> condition) throws Exception {
    Waits.Condition observed =
        () -> {
          a.observe();
          b.observe();
          return assertDoesNotThrow(condition::call);
        };
    boolean holds =
        new Waits(System::nanoTime)
            .until(observed, Duration.ofMillis(200), TestNode.LIMIT.multipliedBy(2));
    assertThat(holds).as("%s; a: %s; b: %s", what, warnings(a), warnings(b)).isTrue();
  }

  private static String warnings(TestNode node) {
    return node.observe().warnings().toString();
  }

  private static Path wal(TestNode node) {
    return Layout.of(node.settings).wal();
  }

  private static Path kept(TestNode node) throws IOException {
    return Layout.of(node.settings).sibling("unarchived");
  }
}
