package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.BatchJob;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("process")
@Tag("restored-copy")
@DisplayName("A4: a restore to a moment at which PostgreSQL accepts no connections")
class A4RestoreTest {
  @RegisterExtension final BackedUpServer server = new BackedUpServer();

  @Test
  void canBeInspectedAndAccepted() throws Exception {
    Instant before;
    RestoreTarget.Time target;
    try (var _ = BatchJob.on(server.node)) {
      server.backUp();
      before = Instant.now();
      server.run("INSERT INTO rows VALUES (1)");
      target = new RestoreTarget.Time(Instant.now());
      server.run("INSERT INTO rows VALUES (2)");
      server.archive();
    }

    RestorePoint point = server.restore(target);

    assertThat(point.lastCommit().orElseThrow()).isBetween(before, target.at());
    assertThat(server.rowsInCopy("postgres")).isEqualTo("1");
    assertThat(server.copy.sql().rows("SELECT pg_is_in_recovery()")).containsExactly(List.of("t"));

    server.copy.returnTo(point, target, new TimelineId(2));
    server.copy.promote(new TimelineId(5));

    assertThat(server.rowsInCopy("postgres")).isEqualTo("1");
    assertThat(new FlushPosition(server.copy.server().layout()).history(new TimelineId(5)).forks())
        .endsWith(point.position());
  }

  @Test
  void stopsBeforeADropThatFollowsItsTarget() throws Exception {
    server.createDatabase("billing");
    RestoreTarget.Time target;
    try (var _ = BatchJob.on(server.node)) {
      server.backUp();
      server.run("INSERT INTO rows VALUES (1)");
      target = new RestoreTarget.Time(Instant.now());
      server.run("DROP DATABASE billing");
      server.archive();
    }

    server.restore(target);

    assertThat(server.rowsInCopy("billing")).isEqualTo("20");
  }
}
