package dev.regent.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.harness.control.RedundancyCheck;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.UnmanagedPair;
import dev.regent.simulation.harness.probes.Writer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Causes faults on plain servers, to show that a drill detects each one that it checks. */
@Tag("process")
@ResourceLock("real nodes")
class DrillOnBareServersTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private BareCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new BareCluster();
  }

  @AfterEach
  void end() throws IOException {
    cluster.close();
  }

  @Test
  void nothingGoesWrongWhereNothingHappens() {
    DrillResult result = drill(Fault.Effect.STAYS, scene -> {});
    assertThat(result.problems()).isEmpty();
    assertThat(result.isPassed()).isTrue();
    assertThat(result.ackedWrites()).isGreaterThan(25);
  }

  @Test
  @Tag("benchmark")
  void noOutageIsMeasuredWhereNothingHappens() {
    assertThat(drill(Fault.Effect.STAYS, scene -> {}).outageMs()).isLessThan(2000L);
  }

  @Test
  void aRowThatThePrimaryForgotIsLost() {
    DrillResult result =
        drill(
            Fault.Effect.STAYS,
            scene -> run(scene, "DELETE FROM writes WHERE ctid = (SELECT min(ctid) FROM writes)"));
    assertThat(result.lostAckedWrites()).isEqualTo(1);
    assertThat(result.isPassed()).isFalse();
  }

  @Test
  void twoPrimariesAreSeenByTheirCommits() {
    run(Scene.of(cluster), "ALTER SYSTEM SET synchronous_standby_names = ''");
    run(Scene.of(cluster), "SELECT pg_reload_conf()");
    List<Commit> commits;
    Writer one =
        Writer.start(
            new Writer.Plan(1, Duration.ofMillis(20), List.of(cluster.a())), cluster.client());
    Writer two =
        Writer.start(
            new Writer.Plan(2, Duration.ofMillis(20), List.of(cluster.b())), cluster.client());
    try (one;
        two) {
      Await.until(LIMIT, "the first writes", () -> one.commits().last().isPresent());
      assertThat(two.commits().acknowledged()).isEmpty();
      cluster.promote();
      Await.until(LIMIT, "the second writes", () -> two.commits().acknowledged().size() > 5);
      Await.pass(Duration.ofMillis(100));
    }
    commits = new ArrayList<>(one.commits().acknowledged());
    commits.addAll(two.commits().acknowledged());
    assertThat(DualWrites.proven(commits)).isGreaterThan(Duration.ofMillis(80));
  }

  @Test
  void theClientFollowsThePrimary() {
    Writer client =
        Writer.start(
            new Writer.Plan(1, Duration.ofMillis(20), cluster.servers()), cluster.client());
    try (client) {
      Await.until(LIMIT, "it writes", () -> client.commits().last().isPresent());
      cluster.pair.kill(cluster.a());
      var killed = ProbeClock.now();
      cluster.promote();
      Await.until(
          LIMIT,
          "it writes through the other",
          () -> client.commits().since(killed, Optional.of(cluster.b().node())) > 0);
    }
    assertThat(DualWrites.proven(client.commits().acknowledged())).isZero();
  }

  /** PostgreSQL then reports success with a warning, although only the primary has the row. */
  @Test
  void aCanceledWaitThatReturnsSuccessIsAnAcknowledgement() {
    Writer client =
        Writer.start(
            new Writer.Plan(1, Duration.ofMillis(20), List.of(cluster.a())), cluster.client());
    try (client) {
      Await.until(LIMIT, "it writes", () -> client.commits().last().isPresent());
      cluster.pair.kill(cluster.b());
      var withoutStandby = ProbeClock.now();
      Scene scene = new Scene(cluster, cluster.a(), List.of(cluster.b()));
      Await.until(
          LIMIT,
          "a wait is cancelled",
          () -> {
            run(
                scene,
                "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
            return client.commits().since(withoutStandby, Optional.empty()) > 0;
          });
      int acknowledged = client.commits().acknowledged().size();
      assertThat(rows(cluster.a())).isGreaterThanOrEqualTo(acknowledged);
    }
  }

  @Test
  void aStandbyThatDoesNotStreamIsNotRedundantWhateverTheClusterSays() {
    RedundancyCheck check = new RedundancyCheck(cluster);
    assertThat(check.holds()).isTrue();
    cluster.pair.kill(cluster.b());
    assertThat(check.holds()).isFalse();
    assertThat(check.missing()).contains("cannot connect to b");
  }

  private DrillResult drill(Fault.Effect effect, Consumer<Scene> strike) {
    Fault fault =
        new Fault() {
          @Override
          public String name() {
            return "test";
          }

          @Override
          public Effect effect() {
            return effect;
          }

          @Override
          public Ready prepare(Scene scene) {
            return () -> strike.accept(scene);
          }
        };
    return new Drills(cluster, Drills.Audience.none()).run(List.of(fault), 1).getFirst();
  }

  private static void run(Scene scene, String sql) {
    try (Sql session = scene.superuser(scene.primary())) {
      session.run(sql);
    } catch (SQLException failed) {
      throw new DrillFailed(sql, failed);
    }
  }

  private int rows(Server server) {
    try (Sql sql = UnmanagedPair.open(server)) {
      return Integer.parseInt(sql.value("SELECT count(*) FROM writes"));
    } catch (SQLException failed) {
      throw new DrillFailed("cannot count", failed);
    }
  }
}
