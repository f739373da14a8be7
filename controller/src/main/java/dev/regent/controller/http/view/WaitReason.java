package dev.regent.controller.http.view;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.FailoverDecision;
import dev.regent.controller.role.choice.PauseDecision;
import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.view.Backlog;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport;
import java.util.Optional;

/**
 * Explains why the leader is taking no action. It runs the leader's failover decision again, only
 * to show the reason in the status.
 */
final class WaitReason {
  private WaitReason() {}

  /** Returns nothing if this voter is not the leader, or is about to act. */
  static Optional<Reason> of(VoterState voter, MonotonicTime now) {
    if (!(voter.leadership() instanceof Leadership.Leading leading)
        || !leading.active()
        || leading.pending().isPresent()) {
      return Optional.empty();
    }
    return FailoverDecision.decide(voter.roleView(leading, now)) instanceof RoleDecision.Hold hold
        ? Optional.of(hold.reason())
        : Optional.empty();
  }

  /** Returns the reason as a sentence, with the expected time of a promotion if that is known. */
  static String text(Reason reason, VoterState voter, MonotonicTime now) {
    if (reason == Reason.PAUSED && voter.leadership() instanceof Leadership.Leading leading) {
      return text(reason) + "; " + CommandRules.advice(voter.roleView(leading, now)).resume();
    }
    if (reason == Reason.RESUMING && voter.leadership() instanceof Leadership.Leading leading) {
      return resuming(voter.roleView(leading, now));
    }
    Optional<NodeReport> replaying =
        Optional.of(reason)
            .filter(Reason.PROMOTING::equals)
            .flatMap(promoting -> voter.replica().state())
            .flatMap(state -> state.phase().lastHolder())
            .flatMap(holder -> voter.observations().report(holder.node()))
            .map(Observations.Heard::what)
            .filter(Backlog::isLong);
    return replaying
        .map(report ->
            "%s has %s before it is promoted"
                .formatted(report.session().node(), Backlog.text(report)))
        .or(() -> fetching(reason, voter))
        .orElseGet(() -> text(reason));
  }

  /** Says what to do if the resume cannot end without an operator (H6). */
  private static String resuming(RoleView view) {
    NodeId holder = view.state().phase().lastHolder().orElseThrow().node();
    if (view.fresh(holder).isEmpty()) {
      return PauseDecision.whileAbsent(holder);
    }
    return PauseDecision.request(view, false).isPresent()
        ? text(Reason.RESUMING)
        : "a server has become writable meanwhile; run regent pause, and then regent resume";
  }

  /**
   * Describes a standby that is fetching the WAL that the witness keeps, if there is one. The
   * standby fetches and replays that WAL in batches, and is not a candidate for promotion while it
   * replays a batch. A failover that waits for candidates may therefore be waiting for this fetch
   * too.
   */
  private static Optional<String> fetching(Reason reason, VoterState voter) {
    if (reason != Reason.WAITING_FOR_WITNESS_WAL && reason != Reason.WAITING_FOR_CANDIDATES) {
      return Optional.empty();
    }
    return voter.replica().state().stream()
        .flatMap(state ->
            voter.setup().database().dataNodes().stream()
                .flatMap(node -> voter.observations().report(node.node()).stream())
                .map(Observations.Heard::what)
                .filter(report -> WitnessView.isFetching(state, report)))
        .flatMap(report ->
            report.copying().stream()
                .map(progress ->
                    "%s is fetching and replaying the WAL that only the witness has (%d %%)"
                        .formatted(report.session().node(), progress.percent())))
        .findFirst();
  }

  private static String text(Reason reason) {
    return switch (reason) {
      case STEADY -> "there is nothing to do";
      case WAITING_FOR_ALL_DATA_NODES ->
          "the first primary is chosen when every data node has reported";
      case SYSTEM_IDS_DIFFER ->
          "the data nodes have different system identifiers; move the wrong data"
              + " directories away";
      case WAITING_FOR_RECOVERY -> "a data directory has not recovered to a consistent state yet";
      case WAITING_FOR_RUNNING_PRIMARY ->
          "to adopt a running database, exactly one PostgreSQL server must be writable;"
              + " start the primary as before, and stop any second one";
      case BOOTSTRAPPING -> "the database is being created";
      case PROMOTING -> "the new primary has not reported its promotion yet";
      case WAITING_FOR_SLOTS -> "the old primary may still be writable until its lease has expired";
      case WAITING_FOR_CANDIDATES ->
          "too few synchronous standbys responded to find one that has every acknowledged write";
      case WAITING_FOR_ACKNOWLEDGED_WAL -> "no running node has all of the acknowledged WAL";
      case WAITING_FOR_WITNESS_WAL ->
          "no standby has fetched and replayed the WAL that only the witness has";
      case CANDIDATES_LAG -> "the replication lag of every standby exceeds max-lag";
      case WAITING_FOR_RESTORED_COPY -> "the restored copy has not started yet";
      case UPGRADING -> "a data node has not done its part of the upgrade yet";
      case SWITCHING_OVER ->
          "the old primary has not stopped yet, or the target has not received its last WAL";
      case WAITING_FOR_LAST_WAL -> "no node at this site has received all WAL of the other site";
      case PAUSED -> "automatic failover is paused";
      case RESUMING -> "the primary has not taken its lease and armed its guard yet";
    };
  }
}
