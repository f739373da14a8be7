package dev.regent.controller.voter;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.OrderEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.event.ServiceEvent;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.text.MessageText;

/** Describes a ledger event in one line of the log. {@code regent history} has the details. */
final class EventLog {
  private EventLog() {}

  static String describe(LedgerEvent event) {
    if (event instanceof OrderEvent.Signed signed) {
      return describe(signed.change());
    }
    String family = event instanceof UpgradeEvent ? "upgrade-" : "";
    return "event=" + family + MessageText.kind(event) + details(event);
  }

  private static String details(LedgerEvent event) {
    return switch (event) {
      case LedgerEvent.PrimaryGranted granted -> details(granted);
      case LedgerEvent.Promoted(var token, var timeline, var lsn, var _) ->
          " token=%s timeline=%s lsn=%s".formatted(token, timeline, lsn);
      case LedgerEvent.PrimaryRevoked revoked ->
          " token=%s reason=%s".formatted(revoked.token(), MessageText.name(revoked.reason()));
      case LedgerEvent.PrimaryFenced(var token, var by) -> " token=%s by=%s".formatted(token, by);
      case LedgerEvent.SwitchoverStarted(var to, _, var by) -> " target=%s by=%s".formatted(to, by);
      case LedgerEvent.SwitchoverAborted(var reason, var _) -> ": " + reason;
      case UpgradeEvent change -> why(change);
      case LedgerEvent.SyncSetChanged(var sync, var reason, var _) ->
          " standbys=%s required=%d reason=%s"
              .formatted(sync.members(), sync.confirmations(), MessageText.name(reason));
      case LedgerEvent.Genesis _,
          LedgerEvent.LeaderElected _,
          LedgerEvent.BootstrapStarted _,
          LedgerEvent.RestartPlanned _,
          LedgerEvent.SyncPlanned _,
          LedgerEvent.VoterReplaced _,
          LedgerEvent.Paused _,
          LedgerEvent.ResumeRequested _,
          LedgerEvent.Resumed _,
          LedgerEvent.ModeOrdered _,
          LedgerEvent.ModeRelaxed _,
          LedgerEvent.OfMembers _,
          LedgerEvent.OfSettings _,
          LedgerEvent.OfSchedule _,
          LedgerEvent.SiteChanged _,
          LedgerEvent.ProfileChanged _,
          OrderEvent _,
          RestoreEvent _,
          ServiceEvent _ ->
          "";
    };
  }

  private static String details(LedgerEvent.PrimaryGranted granted) {
    return " node=%s timeline=%s reason=%s"
        .formatted(granted.holder().node(), granted.timeline(), MessageText.name(granted.reason()));
  }

  private static String why(UpgradeEvent event) {
    return switch (event) {
      case UpgradeEvent.Aborted(var why, var _) -> ": " + why;
      case UpgradeEvent.SwitchCanceled(var why, var _) -> ": " + why;
      case UpgradeEvent.ReplicationEnded(var why, var _) -> ": " + why;
      case UpgradeEvent _ -> "";
    };
  }
}
