package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.BatchJob;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import java.time.Instant;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
@Tag("restored-copy")
@DisplayName("A restore to a moment with a prepared transaction, just before a change of timeline")
class PreparedAtForkTest {
  @RegisterExtension final BackedUpServer server = new BackedUpServer();

  @ParameterizedTest(name = "with many subtransactions: {0}")
  @ValueSource(booleans = {false, true})
  void endsItsRecovery(boolean isOverflowed) throws Exception {
    server.run("ALTER SYSTEM SET max_prepared_transactions = 1");
    server.node.must(new Job.Kill());
    server.lead(3);
    RestoreTarget.Time target;
    try (var _ = isOverflowed ? BatchJob.on(server.node) : null) {
      server.backUp();
      server.run("BEGIN; CREATE TABLE locked (); PREPARE TRANSACTION 'open'");
      server.run("INSERT INTO rows VALUES (1)");
      target = new RestoreTarget.Time(Instant.now());
      server.run("INSERT INTO rows VALUES (2)");
    }
    server.node.must(new Job.Kill());
    server.lead(4);
    server.archive();

    RestorePoint point = server.restore(target);
    server.copy.returnTo(point, target, new TimelineId(4));
    server.copy.promote(new TimelineId(7));

    assertThat(server.rowsInCopy("postgres")).isEqualTo("1");
  }
}
