package dev.regent.agent.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.Await;
import dev.regent.agent.engine.container.Container;
import dev.regent.agent.engine.postgres.layout.Binaries;
import dev.regent.agent.engine.postgres.layout.Passwords;
import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.guard.client.GuardClient;
import dev.regent.agent.guard.client.GuardLauncher;
import dev.regent.agent.linux.clock.BootClock;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.agent.linux.process.Killer;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An engine under a real guard, with clients of its server. It uses only the engine's interface.
 */
public final class EngineNode implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  public final PostgresSettings settings;
  private final Kind kind;
  private final BootClock clock = BootClock.open();
  private final GuardSettings guarding;
  private final GuardClient guard;
  private Engine engine;
  private long revision = 1;

  /** What the test of an engine must provide. */
  public interface Kind {
    ServerKind server();

    /** Returns the directory of the binaries for a node that lives in {@code place}. */
    Path programs(Path place) throws IOException;

    Engine open(PostgresSettings settings, Guard guard) throws IOException;

    default Optional<Container> container(Path place) throws IOException {
      return Optional.empty();
    }
  }

  public interface Condition {
    boolean holds() throws Exception;
  }

  EngineNode(Kind kind, Path place, PostgresSettings.Peer self, PostgresSettings.Peer other)
      throws IOException {
    this.kind = kind;
    TestFiles.makeDirectory(place);
    Optional<Container> container = kind.container(place);
    settings =
        new PostgresSettings(
            new DatabaseName("orders"),
            self.node(),
            self.endpoint(),
            List.of(other),
            new Binaries(kind.programs(place)),
            place.resolve("data"),
            place.resolve("run"),
            place.resolve("server.log"),
            container.isPresent() ? Files.getAttribute(place, "unix:uid").toString() : "postgres",
            new Passwords(new RolePasswords("one", "two", "three")),
            ProtectionMode.AVAILABILITY,
            Duration.ofSeconds(10),
            PgBouncerAccess.NONE,
            Optional.empty(),
            Map.of("shared_buffers", "16MB", "listen_addresses", "127.0.0.1"),
            Optional.empty(),
            container,
            Optional.empty(),
            CopyTransfer.PLAIN);
    guarding =
        new GuardSettings(
            self.node(),
            settings.dataDirectory(),
            place.resolve("guard"),
            place.resolve("state"),
            Optional.empty(),
            Optional.empty(),
            GuardSettings.OWN_SESSION,
            kind.server(),
            Account.named("postgres"));
    guard = GuardLauncher.attach(guarding, _ -> {}, GuardLauncher.Replacement.UNNOTICED);
    engine = kind.open(settings, guard);
  }

  public JobResult run(Job job) {
    return engine.run(job);
  }

  /** Runs a job that must succeed. It runs twice, because every job must be repeatable. */
  public JobResult must(Job job) {
    assertThat(run(job)).as("%s", job).isNotInstanceOf(JobResult.Failed.class);
    JobResult again = run(job);
    assertThat(again).as("%s again", job).isNotInstanceOf(JobResult.Failed.class);
    return again;
  }

  /** Asserts that the job fails with this code, and returns the message. */
  public String refuses(Job job, String code) {
    JobResult result = run(job);
    assertThat(result)
        .isInstanceOfSatisfying(
            JobResult.Failed.class,
            failed -> assertThat(failed.code().text()).as(failed.message()).isEqualTo(code));
    return ((JobResult.Failed) result).message();
  }

  public void bootstrap() throws IOException {
    must(new Job.Bootstrap());
    Files.writeString(
        settings.dataDirectory().resolve("pg_hba.conf"), "host all all 127.0.0.1/32 trust\n");
    must(new Job.Start());
  }

  /** Arms the guard with a lease that outlasts the test, and returns the job that promotes. */
  public Job.Promote promotion(int timeline) {
    Token token = new Token(next());
    assertThat(guard.arm(token, clock.now().plus(Duration.ofMinutes(10))))
        .isEqualTo(new Guard.Answer.Done());
    return new Job.Promote(token, new TimelineId(timeline), SyncRule.BLOCK);
  }

  /** Makes this node a primary that admits clients and has no synchronous standby. */
  public void lead(int timeline) {
    must(promotion(timeline));
    must(new Job.ApplySync(next(), SyncRule.NONE));
    must(new Job.Open());
  }

  /** Returns the job that makes another node a standby of this one. */
  public Job.Follow followed(Remedy remedy) throws Exception {
    PostgresView view = as(PostgresStatus.PRIMARY).postgres();
    return new Job.Follow(
        new Job.Upstream(
            settings.node(),
            settings.endpoint(),
            view.systemId().orElseThrow(),
            view.flushed().timeline(),
            Lsn.ZERO),
        remedy,
        true);
  }

  /** Waits for a probe with this status, because a single probe may time out on a busy machine. */
  public Observation as(PostgresStatus status) throws Exception {
    AtomicReference<Observation> seen = new AtomicReference<>();
    await(() -> seen.updateAndGet(_ -> engine.observe()).postgres().status() == status);
    return seen.get();
  }

  public void await(Condition condition) throws Exception {
    Await.until(
        LIMIT, Duration.ofMillis(20), () -> "last seen: " + engine.observe(), condition::holds);
  }

  public Revision next() {
    return new Revision(new Term(1), revision++);
  }

  /** Runs a statement as a client, and returns its first value if it has one. */
  public String sql(String statement) throws SQLException {
    String url =
        "jdbc:postgresql://%s/postgres?user=postgres&sslmode=disable"
            .formatted(settings.endpoint());
    try (Connection client = DriverManager.getConnection(url);
        Statement asking = client.createStatement()) {
      return asking.execute(statement) && asking.getResultSet().next()
          ? String.valueOf(asking.getResultSet().getString(1))
          : "";
    }
  }

  /** Reopens the engine, as a restart of the daemon does. */
  void reopen() throws IOException {
    engine.close();
    engine = kind.open(settings, guard);
  }

  void killGuard() throws IOException {
    String lock = Files.readString(new GuardFiles(guarding).lock());
    ProcessHandle.of(Long.parseLong(lock.split(" ", -1)[0]))
        .ifPresent(ProcessHandle::destroyForcibly);
  }

  @Override
  public void close() throws IOException {
    engine.close();
    guard.close();
    killGuard();
    // A stand-in keeps its real server in a subdirectory.
    for (Path directory :
        List.of(settings.dataDirectory(), settings.dataDirectory().resolve("pg"))) {
      assertThat(Killer.killAll(directory, Killer.Manner.QUIT_THEN_KILL, LIMIT).left()).isEmpty();
    }
  }
}
