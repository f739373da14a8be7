package dev.regent.agent.witness.store;

import dev.regent.agent.process.Failure;
import dev.regent.agent.witness.core.StoreRules;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.task.Periodic;
import dev.regent.controller.tls.MemberTls;
import dev.regent.controller.voter.VoterState;
import dev.regent.files.Directories;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Token;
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
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;

/** Runs a witness's store for as long as the ledger asks for it, and keeps checking its files. */
public final class StoreService implements StoreServer.Access {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final int STEPS_PER_VERIFICATION = 5;
  private final Node node;
  private final VoterView view;
  private final Consumer<Optional<String>> warning;
  private final StoreAdmission admission = new StoreAdmission();
  private Optional<Running> running = Optional.empty();
  private Optional<String> problem = Optional.empty();
  private volatile long maxBytes;
  private int steps;

  /** The witness, and the directory of its store for one database. */
  public record Node(
      NodeSettings self, DatabaseName database, Path directory, Optional<MemberTls> tls) {}

  private record Running(FormationId formation, int port, WalStore store, StoreServer server) {}

  private StoreService(Node node, VoterView view, Consumer<Optional<String>> warning) {
    this.node = node;
    this.view = view;
    this.warning = warning;
  }

  /** A witness of many databases has many of these, so each waits in a virtual thread. */
  public static void start(Node node, VoterView view, Consumer<Optional<String>> warning) {
    StoreService service = new StoreService(node, view, warning);
    Thread.startVirtualThread(() -> {
      service.awaitWork();
      Periodic.start("wal-store-" + node.database(), INTERVAL, service::step);
    });
  }

  private void awaitWork() {
    if (running.isEmpty() && problem.isEmpty() && !Files.exists(node.directory())) {
      view.await(state -> state.keepsWal(node.self().id()));
    }
  }

  private void step() {
    awaitWork();
    Optional<String> found = Optional.empty();
    try {
      Optional<VoterState> voter = view.state();
      Optional<DatabaseState> state = voter.flatMap(one -> one.replica().state());
      if (state.filter(one -> one.keepsWal(node.self().id())).isPresent()) {
        keep(state.get());
      } else if (voter.flatMap(VoterState::committedState).isPresent()) {
        stop();
        WalStore.delete(node.directory());
      }
    } catch (IOException failed) {
      found =
          Optional.of(
              "this witness cannot keep the WAL of %s: %s"
                  .formatted(node.database(), Failure.describe(failed)));
    }
    if (!found.equals(problem)) {
      problem = found;
      warning.accept(found);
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
      Directories.create(Objects.requireNonNull(node.directory().getParent()));
      WalStore store = new WalStore(node.directory(), state.formation(), () -> maxBytes);
      running =
          Optional.of(
              new Running(
                  state.formation(),
                  plan.port(),
                  store,
                  StoreServer.start(new Endpoint(node.self().host(), plan.port()), store, this)));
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
    return node.database();
  }

  @Override
  public Socket secure(Socket plain) throws IOException {
    return node.tls().isPresent() ? node.tls().get().calledOn(plain) : plain;
  }

  @Override
  public void admit(Socket secured) throws IOException {
    if (secured instanceof SSLSocket socket
        && !admission.admits(
            socket,
            node.tls().orElseThrow().security(),
            state().flatMap(DatabaseState::members).orElse(List.of()))) {
      throw new IOException("the caller is not a data node of " + node.database());
    }
  }

  @Override
  public boolean mayWrite(Token token) {
    return state().filter(state -> StoreRules.mayWrite(state, token)).isPresent();
  }

  private Optional<DatabaseState> state() {
    return view.state().flatMap(voter -> voter.replica().state());
  }
}
