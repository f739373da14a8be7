package dev.regent.agent.shutdown;

import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.http.DatabaseAccess;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What this node's voter and agent know about one database cluster.
 *
 * @param configured the timings in this node's configuration file
 */
record ClusterState(
    DatabaseAccess access, DatabaseSettings database, NodeId self, Profile configured)
    implements ShutdownSwitchover.Ledger {

  /** The timings that are in force, which an operator may have changed since the start (V8). */
  Profile timings() {
    return ledger()
        .flatMap(DatabaseState::profile)
        .map(order -> configured.overriddenBy(order.name()))
        .orElse(configured);
  }

  /** Whether the ledger names this node as the primary. */
  boolean isPrimary() {
    return holder().equals(Optional.of(self));
  }

  /** Whether the ledger has chosen this node as the primary, but it admits no clients yet. */
  boolean isBecomingPrimary() {
    return isNext(self)
        || (isPrimary() && ownReport().filter(own -> own.isWritable() && own.open()).isEmpty());
  }

  /** Whether the primary is another node, and is stopping. */
  boolean isPrimaryStopping() {
    return primary().filter(NodeReport::announcesStop).isPresent();
  }

  /** Whether another node is stopping, while a third one may be taking over from it. */
  boolean isSuccessionUnderWay() {
    return ledger().filter(state -> !(state.phase() instanceof Phase.Primary)).isPresent()
        && others().anyMatch(NodeReport::announcesStop)
        && others().anyMatch(this::stays);
  }

  /**
   * Whether some other node has not reported since this time. A node whose last report is too old
   * for it to count as running is ignored.
   */
  boolean isAnotherNodeSilentSince(MonotonicTime time) {
    return heardFromOthers().anyMatch(heard -> heard.at().isBefore(time));
  }

  /** Whether another node is a writable primary. */
  boolean isAnotherNodeWritable() {
    return primary().filter(NodeReport::isWritable).isPresent();
  }

  /** Whether a writable primary on another node would lose its lease without this node's vote. */
  boolean isVoteNeeded() {
    Optional<List<NodeId>> rest =
        primary()
            .filter(NodeReport::isWritable)
            .flatMap(NodeReport::answered)
            .filter(answered -> answered.contains(self))
            .map(answered -> answered.stream().filter(node -> !node.equals(self)).toList());
    return rest.isPresent()
        && ledger()
            .filter(state -> !state.voters().isMajority(voter -> rest.get().contains(voter.node())))
            .isPresent();
  }

  /** Whether the ledger or the primary's PostgreSQL counts this node as a synchronous standby. */
  boolean isSynchronous() {
    return ledger().filter(state -> state.countsOn(self)).isPresent()
        || primary()
            .flatMap(NodeReport::sync)
            .filter(sync -> sync.rule().standbys().contains(self))
            .isPresent();
  }

  /** Whether this node's last report still says that it is stopping. */
  boolean isReportedAsStopping() {
    return ownReport().filter(NodeReport::announcesStop).isPresent();
  }

  @Override
  public Optional<ShutdownSwitchover.Standing> standing() {
    ShutdownSwitchover.Own own =
        ownReport().map(ClusterState::own).orElse(ShutdownSwitchover.Own.NEITHER);
    return access
        .view(database.name())
        .map(VoterState::replica)
        .flatMap(replica ->
            replica
                .state()
                .map(state ->
                    new ShutdownSwitchover.Standing(
                        state.phase(), replica.acceptedRevision(), own, staying())));
  }

  @Override
  public CompletionStage<CommandResult> ask(Command command, Duration limit) {
    return access.ask(database.name(), command, limit);
  }

  @Override
  public MonotonicTime now() {
    return access.now();
  }

  private static ShutdownSwitchover.Own own(NodeReport report) {
    if (report.isWritable()) {
      return ShutdownSwitchover.Own.WRITABLE;
    }
    boolean follows =
        report.postgres().status() == PostgresStatus.STANDBY
            && report.postgres().receiver().filter(PostgresView.Receiver::streaming).isPresent();
    return follows ? ShutdownSwitchover.Own.FOLLOWS : ShutdownSwitchover.Own.NEITHER;
  }

  private Set<NodeId> staying() {
    return Stream.concat(
            ownReport().filter(own -> !own.announcesStop()).stream(), others().filter(this::stays))
        .map(report -> report.session().node())
        .collect(Collectors.toSet());
  }

  /**
   * A node withdraws its announcement when its server has stopped. The server of the next primary
   * may also be down for a moment, because PostgreSQL 12 restarts before a promotion.
   */
  private boolean stays(NodeReport other) {
    return !other.announcesStop()
        && (other.postgres().status() != PostgresStatus.STOPPED || isNext(other.session().node()));
  }

  private boolean isNext(NodeId node) {
    return ledger()
        .filter(state -> state.phase() instanceof Phase.Revoked revoked && revoked.prefers(node))
        .isPresent();
  }

  private Optional<NodeReport> ownReport() {
    return access.localReport(database.name()).map(Observations.Heard::what);
  }

  private Optional<DatabaseState> ledger() {
    return access.view(database.name()).flatMap(voter -> voter.replica().state());
  }

  private Optional<NodeId> holder() {
    return ledger()
        .map(DatabaseState::phase)
        .filter(phase -> phase.leasable().isPresent())
        .flatMap(phase -> phase.lastHolder())
        .map(session -> session.node());
  }

  private Optional<NodeReport> primary() {
    Optional<NodeId> holder = holder();
    return others().filter(report -> holder.equals(Optional.of(report.session().node()))).findAny();
  }

  private Stream<NodeReport> others() {
    return heardFromOthers().map(Observations.Heard::what);
  }

  private Stream<Observations.Heard<NodeReport>> heardFromOthers() {
    return access.view(database.name()).stream()
        .flatMap(voter -> voter.observations().reports().values().stream())
        .filter(heard -> heard.isWithin(timings().lease().patience(), now()))
        .filter(heard -> !heard.what().session().node().equals(self));
  }
}
