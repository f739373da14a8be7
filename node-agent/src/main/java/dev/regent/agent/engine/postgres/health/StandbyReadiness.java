package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.health.HostRequirements.Finding;
import dev.regent.agent.engine.postgres.health.HostRequirements.Kind;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.SlotFailover;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Warns when a standby's machine lacks something that the databases need: a library, a locale or a
 * collation version ({@link HostRequirements}), or free disk space. Such a standby replicates like
 * any other, so clients would only find out after its promotion.
 *
 * <p>The check has its own thread and sessions, so no probe waits for it.
 */
public final class StandbyReadiness {
  private static final String SUBJECT = "whether this standby could serve as the primary";
  private static final Duration FIRST = Duration.ofSeconds(5);
  private static final Duration PACE = Duration.ofMinutes(2);

  private final ServerContext server;
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile boolean lacking;
  private volatile boolean standby;
  private Optional<Long> due = Optional.empty();
  private Duration pause = FIRST;
  private long lastRound;

  /**
   * The libraries, locales and collation versions that this machine lacked when the databases were
   * last checked. The result is kept for the more frequent checks of free space alone.
   */
  private volatile List<Finding> ofDatabases = List.of();

  public StandbyReadiness(ServerContext server) {
    this.server = server;
  }

  /**
   * Starts a check if one is due. Called after each probe. A primary is checked only if its machine
   * lacked something while it was a standby, and only until nothing is lacking.
   */
  public void runIfDue(boolean isStandby) {
    if (due.isEmpty() || isStandby != standby) {
      standby = isStandby;
      due = Optional.of(server.waits().now());
      pause = FIRST;
      lastRound = due.get();
    } else if ((standby || lacking)
        && server.waits().passed(lastRound, FIRST)
        && busy.compareAndSet(false, true)) {
      lastRound = server.waits().now();
      boolean all = server.waits().passed(due.get(), pause);
      if (all) {
        due = Optional.of(lastRound);
        pause = PACE;
      }
      Thread.ofVirtual().name("needs").start(() -> round(all));
    }
  }

  private void round(boolean all) {
    try {
      Optional<String> volume = new VolumeCheck(server.layout()).warning();
      server.warnings().set(WarningCode.VOLUME_FULL, volume);
      lacking |= volume.isPresent();
      List<JobFailed> unchecked = new ArrayList<>();
      if (all) {
        ofDatabases = missing(unchecked::add);
        unchecked.stream()
            .findFirst()
            .ifPresentOrElse(
                one -> server.checks().failed(SUBJECT, one),
                () -> server.checks().succeeded(SUBJECT));
      }
      List<Finding> missing = ofDatabases;
      lacking = volume.isPresent() || !missing.isEmpty();
      server
          .warnings()
          .set(
              WarningCode.CANNOT_SERVE,
              missing.isEmpty()
                  ? Optional.empty()
                  : Optional.of(
                      "This node could not serve clients correctly as the primary."
                          + " Its machine lacks "
                          + HostRequirements.describe(missing)
                          + "."));
    } catch (JobFailed | IOException notNow) {
      server.checks().failed(SUBJECT, notNow);
    } finally {
      busy.set(false);
    }
  }

  /**
   * Returns what this machine lacks. A wrong collation version is not reported if the primary has
   * the same wrong version, because a promotion would make nothing worse.
   */
  private List<Finding> missing(Consumer<JobFailed> unchecked) throws JobFailed, IOException {
    List<Finding> found =
        new HostRequirements(server.sessions(), server.sessions().own()).findings(unchecked);
    List<Finding> missing =
        new ArrayList<>(found.stream().filter(one -> one.kind() == Kind.MISSING).toList());
    List<Finding> versions = found.stream().filter(one -> one.kind() != Kind.MISSING).toList();
    Optional<Peer> primary = standby ? SlotFailover.primary(server) : Optional.empty();
    missing.addAll(
        primary.isPresent()
            ? new HostRequirements(server.sessions(), primary.get().endpoint()).unshared(versions)
            : versions.stream().filter(one -> one.kind() == Kind.OTHER_VERSION).toList());
    return missing;
  }
}
