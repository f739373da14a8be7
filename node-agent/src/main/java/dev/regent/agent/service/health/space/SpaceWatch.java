package dev.regent.agent.service.health.space;

import dev.regent.agent.engine.postgres.KeptFiles;
import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.health.core.Autonomy;
import dev.regent.agent.service.health.core.ProtectiveSwitchover.Cause;
import dev.regent.agent.service.health.core.SpaceRules;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.health.VolumeSpace;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures a server's volumes, and takes the actions against a full disk that {@link SpaceRules}
 * chooses, such as stopping writes. It works without a majority of the voters.
 */
public final class SpaceWatch {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceWatch.class);
  private static final Duration PACE = Duration.ofSeconds(1);
  private static final Duration URGENT_PACE = Duration.ofMillis(200);
  private static final Duration DISCOVERY_PACE = Duration.ofSeconds(30);

  private final ServerContext server;
  private final KeptFiles kept;
  private final Consumer<String> history;
  private final SpaceSettings settings;
  private final SpaceStatements statements;
  private volatile List<WatchedVolume.Result> latest = List.of();
  private Map<Long, WatchedVolume> volumes = Map.of();
  private Optional<ReserveFile> reserve = Optional.empty();
  private long walDevice;
  private long discoveredAt;
  private String lastFailure = "";

  public SpaceWatch(KeptFiles kept, Consumer<String> history) throws IOException {
    this.server = kept.server();
    this.kept = kept;
    this.history = history;
    this.settings = new SpaceSettings(server, history);
    this.statements = new SpaceStatements(server, history);
  }

  /** Returns the volumes, the fullest first. */
  public List<VolumeSpace> volumes() {
    return latest.stream()
        .map(WatchedVolume.Result::space)
        .sorted(Comparator.comparingDouble(one -> (double) one.freeBytes() / one.totalBytes()))
        .limit(NodeHealth.MAX_VOLUMES)
        .toList();
  }

  /** Returns whether this node should free space by giving up data that can be recreated (F4). */
  public boolean isSaving() {
    return latest.stream().anyMatch(one -> one.state().saving());
  }

  /** Returns the disk problem that a switchover to another machine would solve, if any (F5). */
  public Optional<Cause> localFault() {
    boolean lacksFiles = latest.stream().anyMatch(WatchedVolume.Result::cannotCreateFiles);
    return Cause.of(due()).or(() -> Optional.of(Cause.SPACE).filter(_ -> lacksFiles));
  }

  private List<SpaceRules.Action> due() {
    return latest.stream().flatMap(one -> one.step().actions().stream()).toList();
  }

  /**
   * If writes should be stopped, checks whether PostgreSQL has applied the setting that stops them.
   * If it has not, the warning about stopped writes says so.
   */
  public void verify(SqlSession session) throws JobFailed {
    settings.verify(session);
  }

  public void checkpoint() {
    statements.checkpoint();
  }

  /**
   * Measures each volume, carries out the actions that are due, and returns the time until the next
   * call.
   */
  public Duration step(Autonomy autonomy) {
    server.checks().run("which volumes the server uses", this::discoverIfDue);
    List<WatchedVolume.Result> results = new ArrayList<>();
    volumes.forEach((device, volume) ->
        server
            .checks()
            .run(
                "the free space of " + volume.path(),
                () -> results.add(measure(device, volume, autonomy))));
    if (results.isEmpty()) {
      return PACE;
    }
    latest = List.copyOf(results);
    server.needsRoom().set(due().contains(SpaceRules.Action.GIVE_UP_COPIES));
    server.warnings().set(WarningCode.DISK_SPACE, joined(SpaceTexts::warning));
    results.forEach(one -> one.step().actions().forEach(action -> attempt(() -> act(action, one))));
    attempt(() -> settings.apply(results));
    server
        .warnings()
        .set(WarningCode.WRITES_STOPPED, joined(SpaceTexts::stopped).map(this::stopped));
    return results.stream().anyMatch(one -> one.state().low()) ? URGENT_PACE : PACE;
  }

  private WatchedVolume.Result measure(long device, WatchedVolume volume, Autonomy autonomy)
      throws IOException {
    return volume
        .measure(reserve.filter(_ -> device == walDevice), autonomy, settings.stopsWrites())
        .orElseThrow(() -> new IOException("the file system does not tell its size"));
  }

  private String stopped(String until) {
    return settings.stopsWrites() && !settings.isOverridden()
        ? "Regent has made new transactions on this node read-only for lack of space. " + until
        : "Regent could not stop writes on this node, whose volume is almost full. Free some"
            + " space, and check that ALTER SYSTEM has not set default_transaction_read_only.";
  }

  private Optional<String> joined(Function<WatchedVolume.Result, Optional<String>> text) {
    return latest.stream()
        .flatMap(one -> text.apply(one).stream())
        .reduce((one, other) -> one + " " + other);
  }

  private void act(SpaceRules.Action action, WatchedVolume.Result volume) throws IOException {
    switch (action) {
      case RELEASE_RESERVE -> {
        reserve.orElseThrow().release();
        history.accept("released the reserve file on the volume of " + volume.path());
      }
      case ALLOCATE_RESERVE ->
          reserve.orElseThrow().allocate(new MonotonicTime(server.waits().now()));
      case CANCEL_LARGEST_QUERY ->
          statements.cancelLargestQuery(
              volume.path(), volume.reading().usage().orElseThrow().temporary());
      case END_WRITERS -> statements.endWriters();
      case CHECKPOINT -> statements.checkpoint();
      case GIVE_UP_COPIES, SWITCH_OVER, MOVE_WRITES -> {
        // Other code polls for these actions. The owners of restored copies and of an online
        // upgrade's second server delete them, and HealthService requests the switchover.
      }
    }
  }

  private void discoverIfDue() throws IOException {
    Layout layout = server.layout();
    if ((!volumes.isEmpty() && !server.waits().passed(discoveredAt, DISCOVERY_PACE))
        || !server.files().exists(layout.owner())) {
      return;
    }
    List<Path> directories = new ArrayList<>(List.of(layout.data(), layout.wal()));
    directories.addAll(RelocatedDirectories.linksIn(server.files(), layout.data()));
    Map<Long, WatchedVolume> found = new LinkedHashMap<>();
    for (Path directory : directories.stream().filter(server.files()::exists).toList()) {
      Path real = RelocatedDirectories.end(server.files(), directory);
      found.computeIfAbsent(
          server.files().device(real),
          device ->
              Optional.ofNullable(volumes.get(device))
                  .filter(known -> known.path().equals(real))
                  .orElseGet(() -> new WatchedVolume(new UsageSurvey(server, kept, real))));
    }
    volumes = found;
    discoveredAt = server.waits().now();
    walDevice = server.files().device(layout.wal());
    if (reserve.isEmpty() || !reserve.get().isCurrent(layout)) {
      reserve = Optional.of(new ReserveFile(layout));
    }
  }

  /**
   * Runs one protective action, and logs a failure so that the other actions still run. The next
   * step tries again.
   */
  private void attempt(BackgroundTask.Work work) {
    try {
      work.run();
    } catch (JobFailed | IOException failed) {
      if (!Failure.describe(failed).equals(lastFailure)) {
        lastFailure = Failure.describe(failed);
        LOG.warn("A step that protects the free space failed: {}", lastFailure);
      }
    }
  }
}
