package dev.regent.simulation.search.lease;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.OrderEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.event.ServiceEvent;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.journal.Entry;

/** The preconditions of a leader's proposals, limited to those on which safety depends. */
enum ProposalPreconditions {
  /** There is no precondition, so the lease alone must keep two holders apart (V1). */
  NONE {
    @Override
    boolean isOpen(Entry entry, DataNodeState former, MonotonicTime now) {
      return true;
    }
  },
  /**
   * STONITH or an operator has confirmed that the holder's machine is off (H4, V1). In the search,
   * that is so once the machine has crashed, which ends the holder's first session.
   */
  HOLDER_OFF {
    @Override
    boolean isOpen(Entry entry, DataNodeState former, MonotonicTime now) {
      return former.agent().session().start() > 1;
    }
  },
  /**
   * At the end of a pause, the holder has reported that it holds the lease again under an armed
   * guard (H6).
   */
  HOLDER_LEASED {
    @Override
    boolean isOpen(Entry entry, DataNodeState former, MonotonicTime now) {
      return former.agent().lease().isLive(entry.state().phase().leasable().orElseThrow(), now);
    }
  };

  abstract boolean isOpen(Entry entry, DataNodeState former, MonotonicTime now);

  static ProposalPreconditions of(LedgerEvent event) {
    return switch (event) {
      case LedgerEvent.PrimaryFenced fenced -> HOLDER_OFF;
      case LedgerEvent.Resumed resumed -> HOLDER_LEASED;
      case LedgerEvent.Genesis _,
          LedgerEvent.LeaderElected _,
          LedgerEvent.BootstrapStarted _,
          LedgerEvent.PrimaryGranted _,
          LedgerEvent.RestartPlanned _,
          LedgerEvent.Promoted _,
          LedgerEvent.PrimaryRevoked _,
          LedgerEvent.SwitchoverStarted _,
          LedgerEvent.SwitchoverAborted _,
          LedgerEvent.SyncPlanned _,
          LedgerEvent.SyncSetChanged _,
          LedgerEvent.VoterReplaced _,
          LedgerEvent.Paused _,
          LedgerEvent.ResumeRequested _,
          LedgerEvent.ModeOrdered _,
          LedgerEvent.ModeRelaxed _,
          LedgerEvent.OfMembers _,
          LedgerEvent.OfSettings _,
          LedgerEvent.OfSchedule _,
          LedgerEvent.SiteChanged _,
          LedgerEvent.ProfileChanged _,
          OrderEvent _,
          RestoreEvent _,
          UpgradeEvent _,
          ServiceEvent _ ->
          NONE;
    };
  }
}
