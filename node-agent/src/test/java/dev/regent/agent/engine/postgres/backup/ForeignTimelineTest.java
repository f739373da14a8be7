package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.WarningCode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("process")
@Tag("archive-outage")
class ForeignTimelineTest {
  @RegisterExtension final ArchivingPair pair = new ArchivingPair();

  @Test
  @DisplayName("A3: foreign timelines are found in Regent's own repository")
  void theHighestIsReported() throws Exception {
    pair.startEmpty(pair.directory("repository"), "");
    pair.flush();
    Path elsewhere = pair.directory("elsewhere");
    for (String name : List.of("00000003.history", "00000004.history")) {
      pair.live.files().write(elsewhere.resolve(name), "2\t0/3000000\ta test restore\n");
      pair.tool.archivePush(elsewhere.resolve(name));
    }
    TestNode a = pair.a;
    a.restartEngine();

    a.await(_ -> !a.warning(WarningCode.FOREIGN_TIMELINE).isEmpty());

    assertThat(a.warning(WarningCode.FOREIGN_TIMELINE)).contains("has timeline 4");
    assertThat(a.observe().archivedTimeline()).contains(new TimelineId(4));
  }
}
