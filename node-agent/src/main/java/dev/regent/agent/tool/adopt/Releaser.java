package dev.regent.agent.tool.adopt;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.opengauss.GaussAdoption;
import dev.regent.agent.engine.postgres.Adoption;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.guard.client.GuardLauncher;
import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.service.pooler.PoolerService;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.local.EngineKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases a server on this machine from Regent, as an unmanaged primary or standby.
 *
 * <p>This requires that the database cluster is paused and that no daemon manages it here, so that
 * no other node becomes the primary meanwhile. An interrupted release can be repeated.
 */
public final class Releaser {
  private static final Logger LOG = LoggerFactory.getLogger(Releaser.class);

  private final LocalServer local;
  private final PostgresSettings settings;
  private final GuardFiles guard;
  private final Adoption adoption;
  private final ReleaseConsequences consequences;

  /** Creates the releaser for a server in this node's configuration. */
  public Releaser(LocalServer local) throws IOException, Refused {
    this.local = local;
    this.settings = local.engine();
    this.guard = new GuardFiles(local.guard());
    this.adoption = Adoption.of(settings);
    this.consequences = ReleaseConsequences.of(local);
  }

  /** Returns what ends with the release, a sentence each. */
  public List<String> consequences() {
    return consequences.sentences();
  }

  /** Returns what the operator must do first, or nothing if the release can begin. */
  public Optional<String> obstacle() throws IOException {
    if (!guard.isPaused()) {
      return Optional.of(
          "the database is not paused, so the other nodes would"
              + " replace this server; run regent pause first");
    }
    if (local.isServed()) {
      return Optional.of("its daemon runs: systemctl disable --now regent, and run this again");
    }
    return local.postgres().engine() == EngineKind.POSTGRESQL
            && server().isEmpty()
            && adoption.startsUnderRegent()
        ? Optional.of(
            "PostgreSQL is not running, so Regent cannot tell whether it is the primary;"
                + " start the daemons, run regent resume, and try again when regent status"
                + " says redundant")
        : Optional.empty();
  }

  /**
   * Returns whether the release must start the server again. That is the case if the server is
   * down, or if it would end together with Regent's guard, which the release stops.
   */
  public boolean needsRestart() throws IOException {
    return local.postgres().engine() == EngineKind.OPENGAUSS
        || server().isEmpty()
        || adoption.isStartedByRegent();
  }

  private Optional<Postmaster> server() throws IOException {
    return Postmaster.in(settings.dataDirectory());
  }

  /**
   * Releases the server.
   *
   * @return the unit or command that starts the server from now on
   * @throws IOException naming the step that failed
   */
  public String release() throws IOException {
    String starter =
        switch (local.postgres().engine()) {
          case POSTGRESQL -> releasePostgres();
          case OPENGAUSS -> releaseGauss();
        };
    Optional<VipSettings> vip = consequences.vip();
    if (vip.isPresent()) {
      remove(vip.get());
    }
    Files.deleteIfExists(guard.session());
    guard.storePaused(false);
    return starter;
  }

  /** A pause leaves the address without a lifetime, so nothing else would remove it. */
  private static void remove(VipSettings vip) throws IOException {
    for (String address : vip.addresses()) {
      Optional<String> problem =
          new VirtualAddress(address, vip.device())
              .remove(
                  why -> LOG.warn("The connections to the VIP were not reset: {}", why),
                  Thread::startVirtualThread);
      if (problem.isPresent()) {
        throw new IOException(problem.get() + "; remove it with ip address del");
      }
    }
  }

  private String releaseGauss() throws IOException {
    GaussAdoption server = new GaussAdoption(settings);
    server.handBack();
    GuardLauncher.end(local.guard());
    return server.startPlain();
  }

  private String releasePostgres() throws IOException {
    boolean restart = needsRestart();
    boolean running = server().isPresent();
    if (!restart) {
      adoption.takeBack(adoption.startedBefore());
      reload();
    } else if (running) {
      adoption.handBack(adoption.isWritable(), consequences.synchronous());
      run("stop", "-m", "fast");
    }
    GuardLauncher.end(local.guard());
    PoolerService.stopAll(settings, Unit.hasSystemd());
    Optional<Unit> unit = Unit.yielding(settings.dataDirectory());
    if (unit.isPresent()) {
      unit.get().takeBack();
    } else if (restart && Unit.hasSystemd() && settings.container().isEmpty()) {
      unit = Optional.of(Unit.create(settings, adoption.startedBefore().config()));
    }
    if (restart) {
      start(unit);
    }
    adoption.disown();
    return unit.map(Unit::name).orElse("pg_ctl start -D " + settings.dataDirectory());
  }

  private void reload() throws IOException {
    run("reload");
  }

  private void start(Optional<Unit> unit) throws IOException {
    if (unit.isPresent()) {
      Commands.run(List.of("systemctl", "start", unit.get().name()));
      requireServer(unit.get());
      return;
    }
    Path config = adoption.startedBefore().config();
    adoption.makeOwnPlaces();
    run("start", "-l", settings.logFile().toString(), "-o", "-c config_file=" + config);
  }

  /**
   * Waits for the server to appear, and fails if it does not. A unit can ignore the failure of its
   * start command, or return before the server exists.
   */
  private void requireServer(Unit unit) throws IOException {
    try {
      if (!new Waits(System::nanoTime)
          .until(() -> server().isPresent(), Duration.ofMillis(100), Duration.ofSeconds(30))) {
        throw new IOException(
            "%s has not started PostgreSQL; see its log, and run this again"
                .formatted(unit.name()));
      }
    } catch (JobFailed interrupted) {
      throw new IOException("the wait for PostgreSQL was interrupted", interrupted);
    }
  }

  private void run(String what, String... more) throws IOException {
    PgCtl.run(settings, what, more);
  }
}
