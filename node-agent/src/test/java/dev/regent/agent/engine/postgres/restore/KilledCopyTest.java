package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.restore.RestoreTarget;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A copy can be restored again although its server has left {@code postmaster.pid} behind. */
@Tag("process")
@Tag("restored-copy")
class KilledCopyTest {
  @RegisterExtension final BackedUpServer server = new BackedUpServer();

  @Test
  void aCopyIsRestoredAgainAfterItsServerHungOrWasKilled() throws Exception {
    server.backUp();
    server.run("INSERT INTO rows VALUES (1)");
    var first = new RestoreTarget.Time(Instant.now());
    server.run("INSERT INTO rows VALUES (2)");
    var second = new RestoreTarget.Time(Instant.now());
    server.run("INSERT INTO rows VALUES (3)");
    var third = new RestoreTarget.Time(Instant.now());
    server.run("INSERT INTO rows VALUES (4)");
    server.archive();
    server.restore(third);

    server.copy.server().processes().signalPostmaster(Libc.SIGSTOP);
    server.restore(second);
    assertThat(server.rowsInCopy("postgres")).isEqualTo("2");

    server.copy.server().processes().signalPostmaster(Libc.SIGKILL);
    TestNode.await(() -> !server.copy.isRunning(), "the copy's server has ended");
    server.restore(first);
    assertThat(server.rowsInCopy("postgres")).isEqualTo("1");
  }
}
