package dev.regent.agent.service.walstore;

import dev.regent.agent.engine.witness.core.StoreRules;
import dev.regent.agent.engine.witness.store.StoreAdmission;
import dev.regent.agent.engine.witness.store.StorePorts;
import dev.regent.agent.engine.witness.store.StoreServer;
import dev.regent.agent.engine.witness.store.WalStore;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.Service;
import dev.regent.agent.service.ServiceContext;
import dev.regent.agent.service.Tasks;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.voter.VoterState;
import dev.regent.files.Directories;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Token;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.witness.WitnessPlan;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a witness's {@link WalStore}, which keeps the primary's recent WAL, for as long as the
 * ledger asks for it. It also checks the store's files periodically.
 */
public final class StoreService implements Service, StoreServer.Access {
  private static final Logger LOG = LoggerFactory.getLogger(StoreService.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int STEPS_PER_VERIFICATION = 5;
  private final ServiceContext context;
  private final Optional<MemberTls> tls;
  private final StorePorts ports;
  private final NodeSettings self;
  private final Path directory;
  private final StoreAdmission admission = new StoreAdmission();
  private volatile Optional<Running> running = Optional.empty();
  private Optional<String> problem = Optional.empty();
  private volatile long maxBytes;
  private int steps;

  private record Running(FormationId formation, int port, WalStore store, StoreServer server) {}

  public StoreService(ServiceContext context, Optional<MemberTls> tls, StorePorts ports) {
    this.context = context;
    this.tls = tls;
    this.ports = ports;
    this.self = context.settings().cluster().node(context.self()).orElseThrow();
    this.directory =
        Path.of(context.settings().local().stateDirectory(), database().name(), "witness-wal");
  }

  /**
   * Waits on a virtual thread until there is work, because a witness of many database clusters runs
   * many of these services.
   */
  @Override
  public void start(Tasks tasks) {
    tasks.runVirtual(
        "wal-store-wait",
        () -> {
          awaitWork();
          tasks.every("wal-store-" + database(), INTERVAL, this::step);
        });
  }

  /** Closes the port and the files, and keeps the WAL for the next daemon. */
  @Override
  public void close() {
    try {
      stop();
    } catch (IOException failed) {
      LOG.warn("The WAL store was not closed cleanly: {}", Failure.describe(failed));
    }
  }

  private void awaitWork() {
    if (running.isEmpty() && problem.isEmpty() && !Files.exists(directory)) {
      context.voter().await(state -> state.keepsWal(self.id()));
    }
  }

  private void step() {
    awaitWork();
    Optional<String> found = Optional.empty();
    try {
      Optional<VoterState> voter = context.voter().state();
      Optional<DatabaseState> state = voter.flatMap(one -> one.replica().state());
      if (state.filter(one -> one.keepsWal(self.id())).isPresent()) {
        keep(state.get());
      } else if (voter.flatMap(VoterState::committedState).isPresent()) {
        stop();
        WalStore.delete(directory);
      }
    } catch (IOException failed) {
      found =
          Optional.of(
              "this witness cannot keep the WAL of %s: %s"
                  .formatted(database(), Failure.describe(failed)));
    }
    if (!found.equals(problem)) {
      problem = found;
      context.warn(WarningCode.WITNESS_WAL, found);
    }
  }

  private void keep(DatabaseState state) throws IOException {
    WitnessPlan plan = state.witnessWal().orElseThrow().plan();
    maxBytes = plan.maxBytes();
    if (running
        .filter(one ->
            one.port() == plan.port()
                && one.formation().equals(state.formation())
                && one.server().isListening())
        .isEmpty()) {
      stop();
      Directories.create(Objects.requireNonNull(directory.getParent()));
      WalStore store = new WalStore(directory, state.formation(), () -> maxBytes);
      running =
          Optional.of(
              new Running(
                  state.formation(),
                  plan.port(),
                  store,
                  ports.serve(new Endpoint(self.host(), plan.port()), store, this)));
    }
    running.get().store().checkSizes();
    if (++steps % STEPS_PER_VERIFICATION == 0) {
      running.get().store().verify(steps / STEPS_PER_VERIFICATION);
    }
  }

  private void stop() throws IOException {
    Optional<Running> old = running;
    running = Optional.empty();
    if (old.isPresent()) {
      old.get().server().close();
    }
  }

  @Override
  public DatabaseName database() {
    return context.database();
  }

  @Override
  public void admit(Socket secured) throws IOException {
    if (secured instanceof SSLSocket socket
        && !admission.admits(
            socket,
            tls.orElseThrow().security(),
            context.accepted().flatMap(DatabaseState::members).orElse(List.of()))) {
      throw new IOException("the caller is not a data node of " + database());
    }
  }

  @Override
  public boolean mayWrite(Token token) {
    return context.accepted().filter(state -> StoreRules.mayWrite(state, token)).isPresent();
  }
}
