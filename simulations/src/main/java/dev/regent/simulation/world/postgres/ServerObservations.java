package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.FailedCheck;
import dev.regent.agent.engine.Observation;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.wal.WalHistory;
import java.util.List;
import java.util.Optional;

/** Computes what a probe of PostgreSQL returns at the current moment. */
public final class ServerObservations {
  private static final String NO_SUCH_DATABASE = "3D000";

  private final Postgres postgres;
  private long answered = -1;
  private Optional<PostgresView> lastAnswer = Optional.empty();

  public ServerObservations(Postgres postgres) {
    this.postgres = postgres;
  }

  /** Returns whether a probe would time out. */
  public boolean isSilent() {
    return postgres.server().filter(server -> !server.answers()).isPresent();
  }

  public Observation look() {
    Optional<SimDirectory> directory = postgres.directory();
    if (directory.isEmpty()) {
      return new Observation(PostgresView.ABSENT, Optional.empty(), true, false);
    }
    PostgresView view = postgres.server().map(this::running).orElseGet(this::down);
    Optional<Revision> cut = directory.flatMap(found -> found.cut);
    return new Observation(
        view,
        cut,
        directory.get().intact,
        view.status().answers() && directory.get().open,
        view.status() == PostgresStatus.PRIMARY && awaitsDisk(),
        directory.get().warnings,
        recovery(view),
        false,
        Optional.empty(),
        postgres.relay().report(),
        Optional.empty(),
        postgres.archive().highestFound(),
        Optional.of(history(directory.get()))
            .filter(_ -> !view.flushed().equals(WalPosition.NONE)));
  }

  static WalHistory history(SimDirectory directory) {
    return new WalHistory(directory.wal.lineage().forks(), directory.byHandFrom);
  }

  private Optional<Long> recovery(PostgresView view) {
    return postgres.strain().steps().isUnderWay(LongStep.CRASH_RECOVERY)
        ? Optional.of(postgres.sim().now())
        : Optional.of(view.replayed().value()).filter(_ -> view.unreplayed() > 0);
  }

  private boolean awaitsDisk() {
    return postgres
        .server()
        .filter(server -> !server.wal().insertEnd().equals(server.wal().flushedEnd().lsn()))
        .isPresent();
  }

  private PostgresView down() {
    return silent(postgres.isAnythingLeft() ? PostgresStatus.DYING : PostgresStatus.STOPPED);
  }

  private PostgresView running(SimPostmaster server) {
    if (!server.answers()) {
      return silent(
          answered == server.pid() ? PostgresStatus.UNRESPONSIVE : PostgresStatus.STARTING);
    }
    return switch (server.phase()) {
      case STARTING -> silent(PostgresStatus.STARTING);
      case RECOVERY, PRIMARY ->
          postgres.strain().failsChecks() ? failing(server) : remembered(answering(server));
    };
  }

  private PostgresView remembered(PostgresView view) {
    lastAnswer = Optional.of(view);
    return view;
  }

  private PostgresView failing(SimPostmaster server) {
    return new FailedCheck(
            NO_SUCH_DATABASE,
            lastAnswer.filter(_ -> answered == server.pid()),
            server.phase() == SimPostmaster.Phase.PRIMARY)
        .view(silent(PostgresStatus.STARTING));
  }

  private PostgresView answering(SimPostmaster server) {
    answered = server.pid();
    boolean primary = server.phase() == SimPostmaster.Phase.PRIMARY;
    return new PostgresView(
        primary ? PostgresStatus.PRIMARY : PostgresStatus.STANDBY,
        systemId(),
        server.end(),
        server.replayed(),
        server.isConsistent(),
        primary ? server.replication().walSenders() : List.of(),
        server
            .replication()
            .receiver()
            .map(stream ->
                new PostgresView.Receiver(stream.source(), server.wal().timeline(), true)));
  }

  private Optional<SystemId> systemId() {
    return postgres.directory().map(found -> found.systemId);
  }

  private PostgresView silent(PostgresStatus status) {
    return new PostgresView(
        status, systemId(), WalPosition.NONE, Lsn.ZERO, false, List.of(), Optional.empty());
  }
}
