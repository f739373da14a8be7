package dev.regent.agent.engine.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestoreTarget;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every database of a restored copy is usable, or the restore fails and names it. */
@Tag("process")
@Tag("restored-copy")
class B6UsableDatabasesTest {
  @RegisterExtension final BackedUpServer server = new BackedUpServer();

  @Test
  void aRestoreStopsBeforeADropThatFollowsItsTarget() throws Exception {
    Path space = server.node.root.resolve("space");
    TestFiles.makeDirectory(space);
    server.createDatabase("billing");
    server.run(
        "CREATE TABLESPACE space LOCATION '%s'".formatted(space),
        "ALTER DATABASE billing SET TABLESPACE space");
    server.backUp();
    server.run("INSERT INTO rows VALUES (1)");
    var withDatabase = new RestoreTarget.Time(Instant.now());
    server.run("DROP DATABASE billing");
    var withTablespace = new RestoreTarget.Time(Instant.now());
    server.run("DROP TABLESPACE space");
    server.archive();

    server.restore(withDatabase);
    assertThat(server.rowsInCopy("billing")).isEqualTo("20");
    assertThat(server.rowsInCopy("postgres")).isEqualTo("1");

    server.restore(withTablespace);
    assertThatThrownBy(() -> server.rowsInCopy("billing")).hasMessageContaining("does not exist");
    server.copy.promote(new TimelineId(3));
    assertThat(
            server
                .copy
                .sql()
                .rows("CREATE TABLE public.far TABLESPACE space AS SELECT 7; TABLE public.far"))
        .containsExactly(List.of("7"));
  }

  @Test
  void aTargetAfterACommitDuringTheDropIsRefusedWithOneThatWorks() throws Exception {
    server.createDatabase("billing");
    server.backUp();
    server.run("INSERT INTO rows VALUES (1)");
    var target = new RestoreTarget.BeforeXid(duringDrop("INSERT INTO rows VALUES (2)"));
    server.archive();

    Throwable refusal = catchThrowable(() -> server.restore(target));

    assertThat(refusal).hasMessageContaining("\"billing\" was being dropped");
    server.restore(new RestoreTarget.Time(Instant.parse(refusal.toString().replaceAll(".* ", ""))));
    assertThat(server.rowsInCopy("billing")).isEqualTo("20");
    assertThat(server.rowsInCopy("postgres")).isEqualTo("1");
  }

  @Test
  void onlyADatabaseThatShouldOpenButDoesNotFailsTheRestore() throws Exception {
    server.createDatabase("billing");
    String odd = "\"port=1 'ä' 100%\"";
    server.run(
        "CREATE DATABASE " + odd,
        "ALTER DATABASE " + odd + " SET default_transaction_isolation = serializable");
    server.backUp();
    duringDrop("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query ~ '^DROP'");
    assertThat(server.node.query("SELECT datname FROM pg_database WHERE datconnlimit = -2"))
        .isEqualTo("billing");
    server.run("INSERT INTO rows VALUES (1)");
    server.archive();
    server.restore(new RestoreTarget.End());
    assertThat(server.rowsInCopy("postgres")).isEqualTo("1");

    server.run("UPDATE pg_database SET datctype = 'not_installed' WHERE datname ~ '^port'");
    server.archive();

    assertThatThrownBy(() -> server.restore(new RestoreTarget.End()))
        .hasMessageContainingAll(odd + " cannot be opened", "not_installed");
    assertThatThrownBy(() -> server.copy.promote(new TimelineId(3)))
        .hasMessageContaining(odd + " cannot be opened");
  }

  /** Runs a statement while DROP DATABASE waits for its checkpoint, and returns the drop's ID. */
  private long duringDrop(String statement) throws Exception {
    String checkpointer =
        server.node.query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
    var drop = new FutureTask<>(() -> catchThrowable(() -> server.run("DROP DATABASE billing")));
    signal("STOP", checkpointer);
    try {
      Thread.ofVirtual().start(drop);
      server.run(
          "SET statement_timeout = '1min'",
          "DO $$BEGIN WHILE NOT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event ="
              + " 'CheckpointStart')"
              + " LOOP PERFORM pg_stat_clear_snapshot(), pg_sleep(0.01); END LOOP; END$$",
          statement);
      return Long.parseLong(
          server.node.query("SELECT xmax FROM pg_database WHERE datname = 'billing'"));
    } finally {
      signal("CONT", checkpointer);
      drop.get();
    }
  }

  private static void signal(String name, String pid) throws Exception {
    assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor()).isZero();
  }
}
