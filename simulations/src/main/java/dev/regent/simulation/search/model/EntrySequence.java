package dev.regent.simulation.search.model;

import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.ledger.Ballot;
import dev.regent.controller.ledger.Genesis;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Session;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.Phase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds a sequence of ledger entries, as the leader of one term would propose them. */
public final class EntrySequence {
  public static final TimelineId TIMELINE = new TimelineId(1);
  public static final SystemId SYSTEM = new SystemId("7000000000000000001");
  private static final Term TERM = Term.ZERO.next();

  private final List<Entry> entries = new ArrayList<>();

  /** Starts a sequence with an entry that grants the primary role to the node's first session. */
  static EntrySequence grantedTo(NodeId node) {
    EntrySequence line = new EntrySequence();
    Entry genesis =
        Genesis.of(
            Participants.NODES.stream().map(each -> Participants.life(each, 0)).toList(),
            Participants.SETTINGS,
            ProtectionMode.AVAILABILITY,
            LeaseBounds.TTL);
    line.entries.add(next(genesis, grant(node)));
    return line;
  }

  List<Entry> entries() {
    return List.copyOf(entries);
  }

  Entry last() {
    return entries.getLast();
  }

  EntrySequence granted(NodeId node) {
    return then(grant(node));
  }

  EntrySequence promoted() {
    Phase.Granted granted = (Phase.Granted) last().state().phase();
    return then(
        new LedgerEvent.Promoted(granted.token(), granted.timeline(), Lsn.ZERO, SyncSet.ALONE));
  }

  EntrySequence revoked() {
    return then(
        new LedgerEvent.PrimaryRevoked(token(), RevokeReason.SILENT, Optional.empty(), false));
  }

  /** V1: an operator or STONITH has confirmed that the holder is off. */
  EntrySequence fenced() {
    Phase.Revoked revoked = (Phase.Revoked) last().state().phase();
    return then(new LedgerEvent.PrimaryFenced(revoked.token(), "operator"));
  }

  /** V8: an operator chooses another timing profile, which sets the TTL. */
  EntrySequence profile(ProfileName name) {
    return then(new LedgerEvent.ProfileChanged(name, Profile.of(name).lease().ttl(), "operator"));
  }

  EntrySequence paused() {
    return then(new LedgerEvent.Paused("operator"));
  }

  EntrySequence resumedBy(NodeId node) {
    return then(
        new LedgerEvent.ResumeRequested(
            Participants.session(node, 1),
            last().state().highestTimeline(),
            Lsn.ZERO,
            last().state().ttl()));
  }

  EntrySequence resumed() {
    return then(new LedgerEvent.Resumed(last().state().highestTimeline()));
  }

  /** Records that the node's voter has lost its journal and returned with a new one. */
  EntrySequence replaced(NodeId node) {
    return then(new LedgerEvent.VoterReplaced(Participants.life(node, 1)));
  }

  /** M8: from this entry on, the ledger lists the members. */
  EntrySequence withMembers() {
    return then(new LedgerEvent.MembersRecorded(Participants.members()));
  }

  /** M1: an operator gives the node a vote, or takes its vote away. */
  EntrySequence ordered(NodeId node, boolean votes) {
    return then(new LedgerEvent.VoteOrdered(node, votes, "operator"));
  }

  /** M1: the node becomes a voter. */
  EntrySequence added(NodeId node) {
    return then(new LedgerEvent.VoterAdded(Participants.life(node, 0)));
  }

  /** M2: the newest voter is known to vote. */
  EntrySequence settled() {
    return then(new LedgerEvent.VotersSettled());
  }

  private Token token() {
    return last().state().phase().leasable().orElseThrow();
  }

  private static LedgerEvent grant(NodeId node) {
    Session holder = Participants.session(node, 1);
    TimelineId timeline = new TimelineId(node.equals(Participants.A) ? 2 : 3);
    return new LedgerEvent.PrimaryGranted(
        holder, SYSTEM, timeline, GrantReason.BEST_CANDIDATE, List.of(), 0);
  }

  private EntrySequence then(LedgerEvent event) {
    entries.add(next(last(), event));
    return this;
  }

  private static Entry next(Entry before, LedgerEvent event) {
    return Ballot.propose(before, TERM, event, Instant.EPOCH);
  }
}
