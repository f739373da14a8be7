package dev.regent.agent.service.pooler.address;

import dev.regent.agent.service.pooler.address.core.AddressChoice;
import dev.regent.agent.service.pooler.address.core.AddressView;
import dev.regent.agent.service.pooler.address.core.AddressView.Peer;
import dev.regent.agent.service.pooler.probe.Reachability;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.http.view.Quorum;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Session;
import dev.regent.protocol.pooler.AddressReport;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Gathers what this node needs to decide whether it holds the pooler's address (an {@link
 * AddressView}) from its voter's state. If the node that holds the address has stopped reporting,
 * it also probes that node's pooler port.
 */
record AddressViews(
    VoterState voter, PoolerPlan plan, Reachability reachability, MonotonicTime now) {

  AddressView of(PoolerVerdict verdict, boolean canHold) {
    DatabaseState state = voter.replica().state().orElseThrow();
    Phase phase = state.phase();
    NodeId self = voter.setup().self();
    boolean majority = Quorum.of(voter, now).held();
    // A node that is removed or being removed must give the address up. Its pooler can still reach
    // the primary, but would not follow a change of primary.
    boolean isMember =
        !state.isLeaving(self) && voter.setup().database().dataNode(self).isPresent();
    PoolerVerdict ofLeavingNode = majority ? PoolerVerdict.STOPPING : PoolerVerdict.CUT_OFF;
    return new AddressView(
        self,
        isMember ? verdict : ofLeavingNode,
        canHold,
        majority,
        phase instanceof Phase.Paused,
        phase.leasable().flatMap(_ -> phase.lastHolder()).map(Session::node),
        voter.setup().database().dataNodes().stream()
            .filter(node -> !node.node().equals(self))
            .map(this::peer)
            .toList(),
        timings(),
        now);
  }

  /** Returns what the data nodes have last said about the address. */
  static List<AddressReport> reports(VoterState voter) {
    return voter.observations().reports().values().stream()
        .flatMap(heard -> heard.what().pooler().flatMap(PoolerReport::address).stream())
        .toList();
  }

  private AddressView.Timings timings() {
    return new AddressView.Timings(
        voter.setup().lease().renewInterval(), voter.setup().election().electionTimeout());
  }

  private Peer peer(DataNodeSettings node) {
    Optional<Observations.Heard<NodeReport>> heard = voter.observations().report(node.node());
    Duration age = heard.map(last -> now.since(last.at())).orElse(ChronoUnit.FOREVER.getDuration());
    Optional<PoolerReport> pooler = heard.flatMap(last -> last.what().pooler());
    Optional<AddressReport> report =
        pooler
            .flatMap(PoolerReport::address)
            .filter(one -> plan.address().equals(Optional.of(one.address())));
    boolean isSuspect =
        report.filter(AddressReport::holds).isPresent()
            && age.compareTo(timings().settling()) > 0
            && age.compareTo(AddressChoice.LIFETIME) <= 0;
    return new Peer(
        node.node(),
        age,
        report,
        pooler.stream()
            .flatMap(one -> one.ports().stream())
            .filter(port -> port.kind() == PoolerPort.TRANSACTION)
            .map(PoolerReport.Port::target)
            .findFirst(),
        !isSuspect || reachability.answers(new Endpoint(node.endpoint().host(), plan.port())));
  }
}
