package dev.regent.agent.service.pooler;

import dev.regent.agent.service.pooler.core.Contact;
import dev.regent.controller.http.view.Quorum;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides where each port of a data node's pooler sends its statements. It has no side effects. A
 * daemon is silent if it has not reported for a second, or for two renewal intervals if that is
 * longer.
 *
 * @param recent the reports of the data nodes whose daemons are not silent
 * @param tags the tags that operators have set on each node
 * @param isNear whether a node is known to be in the same zone as this one
 * @param holder the node that the ledger allows to be the primary
 * @param paused whether automatic failover is paused, so that a server keeps its role even if its
 *     daemon is silent
 */
record Routing(
    NodeId self,
    List<NodeReport> recent,
    Function<NodeId, NodeTags> tags,
    Predicate<NodeId> isNear,
    Optional<NodeId> holder,
    boolean paused,
    boolean isSwitchingOver,
    Contact contact)
    implements Routes {
  private static final Duration SILENCE = Duration.ofSeconds(1);

  /**
   * A standby starts serving readers at a replication lag of at most {@code LAG_TO_JOIN} bytes, and
   * stops above {@code LAG_TO_LEAVE}.
   */
  private static final long LAG_TO_JOIN = 16L << 20;

  private static final long LAG_TO_LEAVE = 64L << 20;

  static Routing of(VoterState voter, DatabaseState state, MonotonicTime now) {
    Duration silence =
        Collections.max(List.of(SILENCE, voter.setup().lease().renewInterval().multipliedBy(2)));
    Phase phase = state.phase();
    return new Routing(
        voter.setup().self(),
        voter.observations().reports().values().stream()
            .filter(heard -> heard.isWithin(silence, now))
            .map(Observations.Heard::what)
            .toList(),
        state::tags,
        node -> state.isSameZone(voter.setup().self(), node),
        phase.leasable().flatMap(_ -> phase.lastHolder()).map(Session::node),
        phase instanceof Phase.Paused,
        phase instanceof Phase.SwitchingOver,
        Contact.of(
            voter,
            Quorum.of(voter, now).held(),
            node -> voter.observations().hasReported(node, silence, now)));
  }

  /**
   * Returns the node to which a port should send its statements, or nothing if its clients have to
   * wait. The current node is kept if its daemon is silent but its server answers, and no better
   * one is known. That daemon is probably restarting, which must not disturb clients.
   */
  @Override
  public Optional<NodeId> target(
      PoolerPort kind, Optional<NodeId> current, Predicate<NodeId> answers) {
    Optional<NodeId> silent = current.filter(node -> !isHeard(node));
    if (kind != PoolerPort.READ) {
      return primary()
          .or(() -> silent.filter(node -> paused || holder.equals(current)).filter(answers));
    }
    // If there is no report from a primary either, the current node may only seem silent because
    // this daemon has just started. It then has no reports yet, not even its own.
    boolean uninformed = paused || recent.stream().noneMatch(Routing::isPrimary);
    return standby(current)
        .or(() -> silent.filter(_ -> uninformed).filter(answers))
        .or(this::primary);
  }

  @Override
  public Optional<NodeId> successor() {
    return holder.filter(this::isHeard);
  }

  @Override
  public boolean isHeard(NodeId node) {
    return recent.stream().anyMatch(report -> node(report).equals(node));
  }

  @Override
  public boolean isDeposed(NodeId node) {
    return !paused && !holder.equals(Optional.of(node));
  }

  @Override
  public Optional<Drain> drain() {
    return recent.stream()
        .sorted(Comparator.comparing(report -> !isPrimary(report)))
        .flatMap(report ->
            report
                .pooler()
                .flatMap(PoolerReport::drainRequest)
                .map(id -> new Drain(node(report), id))
                .stream())
        .findFirst();
  }

  /**
   * Returns whether this node is drained, and the pooler of a node that is not drained can take
   * over its clients (Z6).
   */
  boolean yieldsClients() {
    return tags.apply(self).drain().isPresent()
        && recent.stream()
            .filter(report -> tags.apply(node(report)).drain().isEmpty())
            .flatMap(report -> report.pooler().flatMap(PoolerReport::verdict).stream())
            .anyMatch(PoolerVerdict::takesClients);
  }

  boolean isPrimaryHere() {
    return primaryReport().map(Routing::node).equals(Optional.of(self));
  }

  /**
   * Returns which statements this node's own server takes from poolers on machines outside the
   * cluster.
   *
   * @param before the previous result. A standby that already serves readers is allowed a greater
   *     replication lag.
   */
  RouteNotice.Offer offer(RouteNotice.Offer before) {
    Optional<NodeId> here = Optional.of(self);
    if (primary().equals(here)) {
      return RouteNotice.Offer.WRITES;
    }
    return standby(here.filter(_ -> before == RouteNotice.Offer.READS)).equals(here)
        ? RouteNotice.Offer.READS
        : RouteNotice.Offer.NOTHING;
  }

  private Optional<NodeId> primary() {
    return primaryReport().filter(Routing::admits).map(Routing::node);
  }

  /**
   * Returns the primary's report. A former primary's last report can still be recent, so the report
   * with the highest fencing token wins.
   */
  private Optional<NodeReport> primaryReport() {
    return recent.stream()
        .filter(Routing::isPrimary)
        .max(
            Comparator.comparing(
                report -> report.lease().map(Token::revision).orElse(Revision.NONE)));
  }

  /**
   * Chooses a standby for readers. It prefers one in this zone (Z5), then the current one, and then
   * this machine's.
   */
  private Optional<NodeId> standby(Optional<NodeId> current) {
    Predicate<NodeReport> isCurrent = report -> current.equals(Optional.of(node(report)));
    return recent.stream()
        .filter(this::servesReaders)
        .filter(report -> lag(report) <= (isCurrent.test(report) ? LAG_TO_LEAVE : LAG_TO_JOIN))
        .min(
            Comparator.comparing((NodeReport report) -> !isNear.test(node(report)))
                .thenComparing(report -> !isCurrent.test(report))
                .thenComparing(report -> !node(report).equals(self)))
        .map(Routing::node);
  }

  private boolean servesReaders(NodeReport report) {
    NodeTags said = tags.apply(node(report));
    return admits(report)
        && report.postgres().status() == PostgresStatus.STANDBY
        && report.postgres().receiver().filter(PostgresView.Receiver::streaming).isPresent()
        && !report.announcesStop()
        && said.takesReaders()
        && said.delay().isEmpty();
  }

  private long lag(NodeReport standby) {
    Lsn replayed = standby.postgres().replayed();
    return primaryReport()
        .map(primary -> Lsn.max(primary.postgres().rank().lsn(), replayed).bytesSince(replayed))
        .orElse(0L);
  }

  private static boolean isPrimary(NodeReport report) {
    return report.postgres().status() == PostgresStatus.PRIMARY
        && (report.lease().isPresent() || report.paused());
  }

  private static boolean admits(NodeReport report) {
    return report.open()
        && report
            .pooler()
            .filter(pooler -> pooler.admitsPoolers() && pooler.drainRequest().isEmpty())
            .isPresent();
  }

  private static NodeId node(NodeReport report) {
    return report.session().node();
  }
}
