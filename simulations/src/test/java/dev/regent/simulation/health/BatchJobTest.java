package dev.regent.simulation.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job with a savepoint for each row is running, so servers in recovery refuse SQL (A4). */
@Tag("data-health")
class BatchJobTest extends WatchedCluster {
  private static final String JOB =
      """
      DO 'BEGIN
        FOR i IN 1..200 LOOP
          BEGIN INSERT INTO batch VALUES (i); EXCEPTION WHEN unique_violation THEN NULL; END;
        END LOOP;
        PERFORM pg_sleep(3600);
      END'\
      """;

  @Override
  protected void start(Path directory) throws IOException {
    boot(directory, A, B);
    startCluster("autovacuum = off");
    query(primary, "CREATE TABLE batch (id int)");
  }

  @Test
  @Order(1)
  void bothDataNodesComeBackFromAPowerFailure() throws IOException {
    beginJob();
    List.of(other(primary), primary).forEach(this::powerOff);
    hosts.powerOn(A);
    hosts.powerOn(B);

    awaitHealthy();
  }

  @Test
  @Order(2)
  void aStandbyThatRebootsDuringTheJobTakesOver() throws IOException {
    NodeId standby = other(primary);
    beginJob();
    powerOff(standby);
    hosts.powerOn(standby);

    awaitText("", "no-hot-standby");
    assertThat(awaitRedundant()).isEqualTo(primary);
    assertThat(
            hosts
                .attempt(
                    standby, "curl -fsS http://%s:7480/replica".formatted(hosts.address(standby)))
                .output())
        .contains("503");
    NodeId lost = primary;
    powerOff(lost);
    awaitValue(standby, "SELECT pg_is_in_recovery()", "f");
    hosts.powerOn(lost);

    awaitHealthy();
    assertThat(primary).isEqualTo(standby);
  }

  /** Leaves the job open across a checkpoint of both servers. */
  private void beginJob() {
    hosts.run(primary, "setsid %s >job.log 2>&1 </dev/null &".formatted(psql(JOB)));
    awaitValue(primary, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'", "1");
    query(primary, "CHECKPOINT");
    String end = query(primary, "SELECT pg_current_wal_flush_lsn()");
    awaitValue(other(primary), "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(end), "t");
    query(other(primary), "CHECKPOINT");
  }
}
