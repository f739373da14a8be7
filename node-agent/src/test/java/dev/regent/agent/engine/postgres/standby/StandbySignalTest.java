package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.PostgresStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class StandbySignalTest {
  @Test
  @DisplayName("H1: every start is in recovery, but a base backup does not include standby.signal")
  void isThereForTheServerAndNotInABackup() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Path signal = Layout.of(a.settings).standbySignal();
      a.must(new Job.Bootstrap());
      // Earlier releases left an empty file.
      Files.delete(signal);
      Files.createFile(signal);
      a.must(new Job.Start());
      assertThat(a.view().status()).isEqualTo(PostgresStatus.STANDBY);
      a.promote(2);
      assertThat(signal).exists();
      a.sync(SyncRule.NONE);
      a.must(new Job.Open());

      Path backup = a.root.resolve("backup");
      new ToolRunner(a.settings, PostgresFiles.of("postgres"))
          .run(Tool.PG_BASEBACKUP, baseBackup(a, backup), TestNode.LIMIT);
      assertThat(backup.resolve("PG_VERSION")).exists();
      assertThat(Files.isSymbolicLink(backup.resolve(Layout.SIGNAL))).isFalse();
      assertThat(backup.resolve(Layout.SIGNAL)).doesNotExist();

      a.guard.kill(false);
      a.must(new Job.Start());
      assertThat(a.view().status()).isEqualTo(PostgresStatus.STANDBY);
    }
  }

  private static List<String> baseBackup(TestNode node, Path target) {
    List<String> command = new ArrayList<>();
    command.add(node.settings.program("pg_basebackup"));
    command.addAll(List.of("-D", target.toString(), "-c", "fast", "-U", "postgres"));
    command.addAll(List.of("-h", node.settings.runDirectory().toString()));
    command.addAll(List.of("-p", Integer.toString(node.endpoint.port())));
    return command;
  }
}
