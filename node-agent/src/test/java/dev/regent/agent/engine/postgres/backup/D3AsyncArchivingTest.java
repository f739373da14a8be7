package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.linux.process.ProcessStat;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("process")
@Tag("backup-storage")
@DisplayName("D3: asynchronous archiving neither loses nor replaces a file")
class D3AsyncArchivingTest {
  @RegisterExtension final ArchivingPair pair = new ArchivingPair();

  private Path repository;

  @BeforeEach
  void start() throws Exception {
    repository = pair.directory("repository");
    pair.start(repository, "archive-async=y\nprocess-max=2");
    pair.flush();
  }

  @Test
  void aPlaceholderDoesNotReplaceARealHistory() throws Exception {
    String name = "00000003.history";
    String history = "1\t0/1000000\ta lost node\n";
    pair.tool.archivePush(Files.writeString(pair.a.root.resolve(name), history));
    String command = pair.a.query("SHOW archive_command");
    String segment = pair.backlog(1).getFirst();
    Layout layout = pair.live.layout();
    layout.files().write(layout.wal().resolve(name), "");
    new ArchiveStatus(layout.wal(), layout.files()).offer(name);

    // The archiver had chosen the segment before the placeholder was offered.
    pair.live
        .helpers()
        .run(
            Tool.other("archiver"),
            List.of(
                "env",
                "-C",
                "" + layout.data(),
                "sh",
                "-c",
                command.replace("%p", "pg_wal/" + segment).replace("%f", segment)),
            TestNode.LIMIT);
    TestNode.await(() -> background().isEmpty(), "no file is on its way");
    pair.resumeArchiving();
    pair.flush();

    assertThat(repository.resolve("archive/orders/" + pair.tool.info().archiveId() + "/" + name))
        .hasContent(history);
  }

  @Test
  void aFormerPrimaryEndsItsBackgroundProcessAndArchivesOnlyInheritedWal() throws Exception {
    pair.b.follow(pair.a, Remedy.NONE);
    List<String> inherited = pair.backlog(3);
    Lsn written = Lsn.parse(pair.a.query("SELECT pg_current_wal_flush_lsn()"));
    pair.b.await(view -> view.replayed().isAtLeast(written));
    pair.b.cut();
    List<String> abandoned = pair.backlog(2);
    List<ProcessHandle> stuck = crashWhileTheRepositoryHangs();
    try {
      ArchivingPair.lead(pair.b, 3);
      pair.a.follow(pair.b, Remedy.REWIND);
      assertThat(background()).isEmpty();
    } finally {
      stuck.forEach(ProcessHandle::destroyForcibly);
    }

    pair.resumeArchiving();
    Path kept = pair.live.layout().sibling("unarchived");
    TestNode.await(
        () -> {
          pair.a.observe();
          return Files.notExists(kept);
        },
        "the kept files are archived");
    // Node b may archive the segment in which it was promoted, with the suffix .partial.
    assertThat(pair.storedNames())
        .containsAll(inherited)
        .doesNotContain(abandoned.getFirst())
        .noneMatch(name -> name.startsWith(abandoned.getLast()));
    assertThat(pair.live.layout().archiveReceipts())
        .content()
        .contains(inherited)
        .doesNotContain(abandoned);
  }

  /** Opening a named pipe blocks, as a file on an unreachable NFS server does. */
  private List<ProcessHandle> crashWhileTheRepositoryHangs() throws Exception {
    Path info = repository.resolve("archive/orders/archive.info");
    Path aside = Files.move(info, repository.resolve("aside"));
    assertThat(new ProcessBuilder("mkfifo", "" + info).start().waitFor()).isZero();
    pair.resumeArchiving();
    TestNode.await(
        () -> background().stream().anyMatch(D3AsyncArchivingTest::waitsAtAPipe),
        "a stuck background process");
    pair.a.guard.kill(false);
    Files.move(aside, info, StandardCopyOption.REPLACE_EXISTING);
    assertThat(background()).as("it outlives the server").isNotEmpty();
    return background();
  }

  private static boolean waitsAtAPipe(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/wchan"))
          .matches("wait_for_partner|fifo_open|pipe_wait");
    } catch (IOException ended) {
      return false;
    }
  }

  private List<ProcessHandle> background() {
    return ProcessHandle.allProcesses()
        .filter(process ->
            ProcessStat.commandLine(process.pid())
                .filter(line ->
                    line.contains(pair.a.settings.runDirectory() + "/")
                        && line.contains("archive-push:async"))
                .isPresent())
        .toList();
  }
}
