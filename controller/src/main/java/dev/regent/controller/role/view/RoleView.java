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
import java.util.stream.Stream;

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

  /**
   * Returns the maximum TTL, which is the longest time for which a voter may grant a lease (V3).
   * The ledger's value applies, and it may differ from this node's configuration.
   */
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
   * Returns whether a majority of the voters has seen no renewal of the token for the suspect time,
   * which is the silence after which a primary is presumed to have failed (R1). A voter that has
   * only just started does not count (V3).
   *
   * <p>A voter's report counts only if the voter had accepted the current entry when it reported.
   * The reason is the end of a pause, at which the primary gets a new token. It may have to wait
   * for the lease slots of its former token to expire, and no voter sees a renewal of the new token
   * meanwhile. If a report from that wait were used after the {@code Resumed} event, the leader
   * would revoke a primary that has just acquired its lease.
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
   * Returns whether the old primary's lease has certainly ended, so that the leader can stop
   * waiting for it. A majority must have reported a free slot since the current entry was
   * committed. Each of these voters must have accepted that entry before it reported, so that it
   * can no longer grant its slot to the old token.
   *
   * <p>A voter that lacks the entry could free its slot when the old primary releases the lease,
   * report that, and then grant the slot again on a delayed request, because its replica of the
   * ledger still names the old token (V2).
   *
   * <p>A voter counts only if the ledger names its current incarnation, because a voter that has
   * lost its journal does not know what it granted before the loss (V3, L6).
   */
  public boolean areSlotsFree() {
    return isMajority(slot ->
        slot.what().slot().free()
            && slot.at().isAtLeast(leaderMemory.committedAt())
            && knowsThisEntry(slot.what().accepted())
            && state().voters().names(slot.what().voter()));
  }

  /**
   * Returns whether a voter whose newest entry has the revision {@code accepted} has the current
   * entry. A term has one leader, so later entries of the same term build on the current one.
   * Entries of other terms might not.
   */
  private boolean knowsThisEntry(Revision accepted) {
    return accepted.term().equals(revision().term()) && accepted.compareTo(revision()) >= 0;
  }

  private boolean isMajority(Predicate<Observations.Heard<Observations.ToldSlot>> condition) {
    return state()
        .voters()
        .isMajority((Voter voter) -> observations.slot(voter.node()).filter(condition).isPresent());
  }

  /**
   * Returns a timeline above all that have been reserved or reported (S5), including those that
   * another server has put into the WAL archive (A3).
   */
  public TimelineId nextTimeline() {
    TimelineId highest =
        dataNodes().stream()
            .flatMap(node -> last(node).stream())
            .flatMap(report ->
                Stream.concat(
                    Stream.of(report.postgres().flushed().timeline()),
                    report.archivedTimeline().stream()))
            .reduce(state().highestTimeline(), TimelineId::max);
    TimelineId next = highest.next();
    // One site uses odd timeline numbers and the other even ones, because both may promote at the
    // same time (X4).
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
