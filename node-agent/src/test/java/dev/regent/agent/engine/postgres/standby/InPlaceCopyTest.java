package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.TestVolumes;
import dev.regent.agent.engine.postgres.VolumeLayouts;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.agent.service.health.pages.PageWatch;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New copies on a volume that has no room for two. */
@Tag("process")
@Tag("volumes")
class InPlaceCopyTest {
  /** A copy takes about 94 MB, including room for as much WAL as the primary has. */
  private static final long LITTLE = 64L << 20;

  private final TestVolumes volumes = new TestVolumes();
  private TestCluster cluster;
  private TestNode a;
  private TestNode b;
  private Path volume;
  private Path place;

  @BeforeEach
  void replicate() throws Exception {
    cluster = new TestCluster("a", "b");
    a = cluster.get(0);
    b = cluster.get(1);
    a.becomeFirstPrimary();
    a.insert(1);
    b.follow(a, Remedy.NONE);
    b.must(new Job.Kill());
    volume = volumes.mount(b.root.resolve("main"));
    place = volume.resolve("orders");
    VolumeLayouts.relocate(b.settings.dataDirectory(), place);
    b.follow(a, Remedy.NONE);
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = cluster;
        var _ = volumes) {
      List.of(a, b).forEach(node -> node.must(new Job.Kill()));
    }
  }

  @Test
  @DisplayName("D1: only an operator's command replaces a directory in place, and only once")
  void theRefusalNamesTheOrderThatHelps() throws Exception {
    Files.writeString(place.resolve("own.crt"), "certificate");
    volumes.leaveFree(volume, LITTLE);
    assertThat(refusal(copy(false)))
        .contains("run regent reinit --node b --in-place,")
        .containsPattern("lacks [\\d.]+ MB");
    assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");

    Job order = copy(true);
    b.must(order);

    assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");
    assertThat(place.resolve("own.crt")).hasContent("certificate");
    assertThat(volume.toFile().list()).noneMatch(name -> name.matches(".*_(kept|new|ready)"));
    Path untouched = Files.createFile(place.resolve("untouched"));
    b.restartEngine();
    b.must(order);
    assertThat(untouched).exists();
  }

  @Test
  @DisplayName("D1: nothing is deleted unless the primary answers and its copy fits")
  void anOrderThatCannotSucceedDeletesNothing() throws Exception {
    try (Connection admin = a.admin()) {
      b.cut();
      admin.createStatement().execute("CREATE TABLE big AS SELECT generate_series(1, 300000)");
    }
    volumes.leaveFree(volume, 1 << 20);
    Job order = copy(true);
    assertThat(refusal(order)).contains("enlarge the volume").doesNotContain("--in-place");

    volumes.leaveFree(volume, 1L << 30);
    a.must(new Job.Kill());
    StandbyTest.assertRefused(b.run(order), "upstream-unreachable");

    assertThat(b.observe().directoryIntact()).isTrue();
    assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");
  }

  @Test
  @DisplayName("D1, S2: a directory that is being overwritten never starts, and is completed later")
  void anInterruptedOverwriteIsNoCandidate() throws Exception {
    Path unreadable = a.settings.dataDirectory().resolve("unreadable");
    Files.setPosixFilePermissions(Files.createFile(unreadable), Set.of());
    volumes.leaveFree(volume, LITTLE);
    StandbyTest.assertRefused(b.run(copy(true)), "pg_basebackup-failed");
    b.restartEngine();

    assertThat(b.observe().directoryIntact()).isFalse();
    assertThat(place.resolve("global/pg_control")).doesNotExist();
    StandbyTest.assertRefused(b.run(new Job.Start()), "not-intact");

    Files.delete(unreadable);
    b.follow(a, Remedy.REWIND);
    assertThat(b.observe().directoryIntact()).isTrue();
    assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("1");
  }

  @Test
  @DisplayName("D1: a kept directory is deleted early only if that lets a copy fit")
  void aKeptDirectoryGivesWay() throws Exception {
    Path kept = TestFiles.makeDirectory(volume.resolve("orders.regent_kept"));
    volumes.leaveFree(volume, LITTLE);
    refusal(copy(false));
    assertThat(kept).exists();

    volumes.leaveFree(volume, 1L << 30);
    for (int part = 0; part < 16; part++) {
      Files.write(kept.resolve("old" + part), new byte[8 << 20]);
    }
    volumes.leaveFree(volume, LITTLE);
    b.must(copy(false));

    assertThat(kept.resolve("global/pg_control")).exists();
  }

  @Test
  @DisplayName("F9: a copy that would take the old server's last room is ended and deleted")
  void aRunningCopyYields() throws Exception {
    volumes.leaveFree(volume, 150L << 20);
    Path program = b.root.resolve("fill");
    Files.writeString(program, "#!/bin/sh\ncat /dev/zero > \"$1/all\"\nexec sleep 600\n");
    assertThat(program.toFile().setExecutable(true, false)).isTrue();
    b.copyBy(program);

    assertThat(refusal(copy(false))).contains("was ended");

    assertThat(volume.resolve("orders.regent_new")).doesNotExist();
    assertThat(b.observe().directoryIntact()).isTrue();
  }

  @Test
  void aMountPointIsReplacedInPlace() throws Exception {
    b.must(new Job.Kill());
    Path point = volumes.mount(b.root.resolve("point"));
    VolumeLayouts.relocate(b.settings.dataDirectory(), point);
    Path lostAndFound = Files.createDirectory(point.resolve("lost+found"));
    Files.writeString(point.resolve("own.crt"), "certificate");
    Path stale = Files.createFile(point.resolve("stale"));
    b.restartEngine();
    assertThat(b.warning(WarningCode.MOUNT_POINT)).contains("regent reinit --in-place");
    StandbyTest.assertRefused(b.run(copy(false)), "mount-point");
    a.insert(2);
    PageWatch pages = new PageWatch(b.engine.server(), List::of);
    pages.observe(new PageWatch.Facts(true, Instant.now().plusSeconds(1), 0));
    assertThat(pages.report().orElseThrow().damaged()).isTrue();
    volumes.leaveFree(point, LITTLE);

    b.must(copy(true));

    pages.observe(new PageWatch.Facts(true, Instant.EPOCH, 0));
    assertThat(pages.report().orElseThrow().damaged()).as("the mark of the old files").isFalse();
    assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("2");
    assertThat(b.observe().directoryIntact()).isTrue();
    assertThat(point.resolve("own.crt")).hasContent("certificate");
    assertThat(lostAndFound).exists();
    assertThat(List.of(stale, point.resolve("pg_regent_new"))).noneMatch(Files::exists);

    volumes.mount(point.resolve("log"));
    b.restartEngine();
    assertThat(b.warning(WarningCode.MOUNT_POINT)).doesNotContain("--in-place");
    StandbyTest.assertRefused(b.run(copy(true)), "mount-point");
  }

  private Job copy(boolean inPlace) {
    var follow = new Job.Follow(a.upstream(), Remedy.REWIND, true);
    return new Job.Reinitialize(b.next(), follow, Optional.empty(), inPlace);
  }

  private String refusal(Job job) {
    JobResult result = b.run(job);
    StandbyTest.assertRefused(result, "no-space");
    return ((JobResult.Failed) result).message();
  }
}
