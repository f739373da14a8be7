package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.linux.process.Commands;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestoreTarget;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
@Tag("restored-copy")
@DisplayName("B1: a restored copy has no effect on other systems")
class B1IsolationTest {
  @RegisterExtension final BackedUpServer server = new BackedUpServer();

  /** The worker of pg_prewarm stands for a scheduler, because PostgreSQL ships with it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWritableCopyRunsNoWorkerOfAnExtensionOrASubscription(boolean toEnd) throws Exception {
    server.run("ALTER SYSTEM SET shared_preload_libraries = pg_prewarm");
    server.backUp();
    server.run("INSERT INTO rows VALUES (1)");
    Instant target = Instant.now();
    server.run("INSERT INTO rows VALUES (2)");
    server.archive();
    server.restore(toEnd ? new RestoreTarget.End() : new RestoreTarget.Time(target));
    assertThat(processes()).contains("autoprewarm");

    server.copy.promote(new TimelineId(3));

    assertThat(server.rowsInCopy("postgres")).isEqualTo(toEnd ? "2" : "1");
    assertThat(processes()).contains("walwriter").doesNotContain("autoprewarm", "logical repl");
  }

  private String processes() throws IOException {
    long postmaster = server.copy.server().processes().postmaster().orElseThrow().pid();
    return Commands.output(
        List.of("ps", "-wwo", "args", "--ppid", "" + postmaster), TestNode.LIMIT);
  }
}
