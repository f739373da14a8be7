package dev.regent.controller.role.view;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** An immutable snapshot of everything that a role decision may use, including the current time. */
public record RoleView(
    NodeId self,
    DatabaseSettings settings,
    LeaseTimings lease,
    ElectionTimings election,
    Entry entry,
    Observations observations,
    LeaderMemory leaderMemory,
    List<NodeId> contacts,
    MonotonicTime now) {

  public DatabaseState state() {
    return entry.state();
  }

  /** Returns the maximum TTL in force, which may differ from this node's configuration (V3). */
  public Duration ttl() {
    return state().ttl().orElse(lease.ttl());
  }

  /** Returns how many standbys should confirm each write (M12). */
  public int wantedConfirmations() {
    return state().wantedConfirmations(settings.confirmations());
  }

  public Revision revision() {
    return entry.revision();
  }

  public List<NodeId> dataNodes() {
    List<NodeId> nodes = new ArrayList<>();
    for (DataNodeSettings data : settings.dataNodes()) {
      nodes.add(data.node());
    }
    return List.copyOf(nodes);
  }

  /** Returns the node's report if it is recent enough to act on. */
  public Optional<NodeReport> fresh(NodeId node) {
    return observations
        .report(node)
        .filter(heard -> heard.isWithin(lease.patience(), now))
        .map(Observations.Heard::what);
  }

  /** Returns the node's last report, regardless of its age. */
  public Optional<NodeReport> last(NodeId node) {
    return observations.report(node).map(Observations.Heard::what);
  }

  /** Returns the node's recent report if it comes from exactly this session. */
  public Optional<NodeReport> fresh(Session session) {
    return fresh(session.node()).filter(report -> report.session().equals(session));
  }

  /**
   * Returns whether a majority of the voters has seen no renewal of the token for the suspect time
   * (R1). A voter that has only just started does not count (V3).
   *
   * <p>A voter's report counts only if the voter had accepted the current entry by then. At the end
   * of a pause, the holder may have to wait for the lease slots of its former token to expire, and
   * no voter sees a renewal of its new token meanwhile. If a report from that period were used
   * after {@code Resumed}, it would revoke a holder that has just acquired its lease.
   */
  public boolean isSilent(Token token) {
    long suspect = lease.suspectTime().toMillis();
    return isMajority(slot ->
        slot.what().slot().opinion()
            && slot.what().slot().silentMillis() >= suspect
            && slot.isWithin(election.electionTimeout(), now)
            && knowsThisEntry(slot.what().accepted())
            && slot.what().slot().watched().equals(Optional.of(token)));
  }

  /**
   * Returns whether the wait for the old holder is over. A majority must have reported a free slot
   * since the current entry was committed, after accepting that entry. Such a slot can no longer be
   * granted to the old token.
   *
   * <p>The acceptance is necessary. A lagging voter could otherwise free its slot on the holder's
   * Release, report that, and then grant the slot again on a delayed request, because its state
   * still names the token (V2).
   *
   * <p>Only voters that the state names count, because a voter that has lost its journal does not
   * know what its previous incarnation granted (V3, L6).
   */
  public boolean areSlotsFree() {
    return isMajority(slot ->
        slot.what().slot().free()
            && slot.at().isAtLeast(leaderMemory.committedAt())
            && knowsThisEntry(slot.what().accepted())
            && state().voters().names(slot.what().voter()));
  }

  /**
   * Returns whether a voter at {@code accepted} has the current entry. A term has one leader, so
   * later entries of the same term continue this one. Entries of other terms may not.
   */
  private boolean knowsThisEntry(Revision accepted) {
    return accepted.term().equals(revision().term()) && accepted.compareTo(revision()) >= 0;
  }

  private boolean isMajority(Predicate<Observations.Heard<Observations.ToldSlot>> condition) {
    return state()
        .voters()
        .isMajority((Voter voter) -> observations.slot(voter.node()).filter(condition).isPresent());
  }

  /** Returns a timeline above all that have been reserved or reported (S5). */
  public TimelineId nextTimeline() {
    TimelineId highest = state().highestTimeline();
    for (NodeId node : dataNodes()) {
      if (observations.report(node).isPresent()) {
        highest =
            TimelineId.max(
                highest, observations.report(node).get().what().postgres().flushed().timeline());
      }
    }
    TimelineId next = highest.next();
    // Each site uses its own timeline numbers, because both may promote at the same time (X4).
    return state().site().filter(site -> !site.owns(next.number())).isPresent()
        ? next.next()
        : next;
  }

  /** Returns whether the primary has announced that its node is shutting down. */
  public boolean isPrimaryStopping() {
    return state()
        .phase()
        .lastHolder()
        .flatMap(this::fresh)
        .filter(NodeReport::announcesStop)
        .isPresent();
  }

  /**
   * Returns the current phase, which must be {@link Phase.Primary}. It is for decisions that are
   * made only while a primary serves.
   */
  public Phase.Primary serving() {
    Invariants.require(state().phase() instanceof Phase.Primary, "a primary serves");
    return (Phase.Primary) state().phase();
  }
}
