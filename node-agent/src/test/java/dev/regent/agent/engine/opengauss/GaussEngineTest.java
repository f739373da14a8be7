package dev.regent.agent.engine.opengauss;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.engine.EngineContract;
import dev.regent.agent.engine.EngineNode;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Commands;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Runs the engine's contract on the openGauss stand-in in src/test/opengauss. */
class GaussEngineTest extends EngineContract {
  /** How far the engine's clock is ahead of the real one. */
  private final AtomicLong skipped = new AtomicLong();

  @Override
  public ServerKind server() {
    return ServerKind.OPENGAUSS;
  }

  /** Copies the binaries, because the server's user may have no access to the checkout. */
  @Override
  public Path programs(Path place) throws IOException {
    String home = place.resolve("app").toString();
    Commands.run(
        List.of("cp", "-r", Path.of("src/test/opengauss").toAbsolutePath().toString(), home));
    Commands.run(List.of("chmod", "-R", "a+rx", home));
    return Path.of(home, "bin");
  }

  @Override
  public Engine open(PostgresSettings settings, Guard guard) throws IOException {
    return new GaussEngine(settings, guard, () -> System.nanoTime() + skipped.get());
  }

  @Test
  void aServerThatSaysPromotedAndIsNotIsNotBelieved() throws Exception {
    a.bootstrap();
    fault(a, "failover-lies");
    FutureTask<String> refusal = new FutureTask<>(() -> a.refuses(a.promotion(2), "not-promoted"));
    Thread.ofVirtual().start(refusal);
    try (Gsql sql = new Gsql(GaussServer.of(a.settings, System::nanoTime))) {
      a.await(() -> GaussStatus.ask(sql).role().equals("Primary"));
    }
    skipped.set(Duration.ofMinutes(1).toNanos());
    assertThat(refusal.get()).contains("still not writable", "local_role: Primary");
    assertThat(a.as(PostgresStatus.STANDBY).acceptsClients()).isFalse();
  }

  @Test
  void aProgramThatFailsHangsOrLiesIsFoundOut() throws Exception {
    a.bootstrap();
    fault(a, "refreshconf-fails");
    a.lead(2);
    fault(b, "build-fails");
    assertThat(b.refuses(a.followed(Remedy.COPY), "gs_ctl-failed")).contains("build failed");
    fault(b, "build-lies");
    assertThat(b.refuses(a.followed(Remedy.COPY), "gs_ctl-failed")).contains("not a complete copy");
    assertThat(b.settings.dataDirectory()).doesNotExist();
    fault(b, "none");
    b.must(a.followed(Remedy.COPY));
    a.await(
        () -> a.as(PostgresStatus.PRIMARY).warnings().toString().contains("refreshconf by hand"));

    Job stop = new Job.StopForSwitchover(b.settings.node(), Duration.ofSeconds(3), false);
    fault(a, "stop-hangs");
    a.refuses(stop, "gs_ctl-timeout");
    fault(a, "stop-lies");
    a.refuses(stop, "stop-bound");
    assertThat(a.sql("SELECT pg_is_in_recovery()")).isEqualTo("f");
  }

  @Test
  void warnsOfIdleSlotsAndCopiedSettingsAndEndsIdleSessions() throws Exception {
    a.bootstrap();
    a.lead(2);
    a.sql("SELECT pg_create_physical_replication_slot('dn_6002', true)");
    a.await(() -> {
      skipped.addAndGet(Duration.ofMinutes(1).toNanos());
      return a.as(PostgresStatus.PRIMARY).warnings().toString().contains("dn_6002");
    });
    assertThat(a.as(PostgresStatus.PRIMARY).warnings().toString()).doesNotContain("still copies");

    Path auto = a.settings.dataDirectory().resolve("pg/postgresql.auto.conf");
    Files.writeString(auto, "gauss.sync_config_strategy = 'all_node'\n");
    a.must(new Job.Reload(a.next()));
    a.await(() -> {
      skipped.addAndGet(Duration.ofMinutes(1).toNanos());
      return a.as(PostgresStatus.PRIMARY).warnings().toString().contains("still copies");
    });

    String url =
        "jdbc:postgresql://" + a.settings.endpoint() + "/postgres?user=postgres&sslmode=disable";
    try (Connection idle = DriverManager.getConnection(url)) {
      a.must(new Job.Close());
      a.await(() -> !idle.isValid(0));
    }
  }

  private static void fault(EngineNode node, String word) throws IOException {
    PostgresFiles.of("postgres").write(node.settings.dataDirectory().resolveSibling("fault"), word);
  }
}
