package dev.regent.controller.role.view;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Voter;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The latest information that a voter has received from other nodes, with the local time of
 * arrival. Only {@code acknowledged} is stored.
 *
 * @param reports the latest report of each data node
 * @param slots the lease slot that each voter reported to the leader, with its accepted revision
 * @param hellos the latest {@link Message.Hello} with which each node that does not vote yet has
 *     announced itself
 * @param positions the last known WAL position of each data node. It is kept separately, because a
 *     stopped server reports no position.
 * @param upkeep information that is needed for the status, and for detecting a journal that has
 *     been rolled back. No role decision depends on it.
 * @param membership what Akka Cluster has reported
 * @param steps the long-running steps of the data nodes, such as base backups. No role decision
 *     depends on them either.
 * @param acknowledged how far the acknowledged WAL reaches (A1)
 */
public record Observations(
    SortedMap<NodeId, Heard<NodeReport>> reports,
    SortedMap<NodeId, Heard<ToldSlot>> slots,
    SortedMap<NodeId, Heard<Message.Hello>> hellos,
    SortedMap<NodeId, WalPosition> positions,
    VoterStatus upkeep,
    Membership membership,
    LongSteps steps,
    AcknowledgedWal acknowledged) {

  /** The observations of a voter that has received nothing yet. */
  public static final Observations EMPTY =
      new Observations(
          Collections.emptySortedMap(),
          Collections.emptySortedMap(),
          Collections.emptySortedMap(),
          Collections.emptySortedMap(),
          VoterStatus.NONE,
          Membership.NONE,
          LongSteps.NONE,
          AcknowledgedWal.NONE);

  /** A received value and the time at which it arrived. */
  public record Heard<T>(T what, MonotonicTime at) {
    public boolean isWithin(Duration limit, MonotonicTime now) {
      return now.since(at).compareTo(limit) <= 0;
    }
  }

  /**
   * A voter's report of its lease slot. The voter's revision matters, because a voter that has not
   * yet accepted the entry that revokes the old primary can still grant its free slot to that
   * primary again (V2).
   *
   * @param accepted the revision that the voter had accepted when it reported
   */
  public record ToldSlot(Voter voter, Revision accepted, SlotReport slot) {}

  /** Returns whether the node's agent has reported within the given time. */
  public boolean hasReported(NodeId node, Duration within, MonotonicTime now) {
    return report(node).filter(heard -> heard.isWithin(within, now)).isPresent();
  }

  /** Returns whether the report is newer than the node's last one. A later session always wins. */
  public boolean isNews(NodeReport report) {
    Heard<NodeReport> known = reports.get(report.session().node());
    if (known == null) {
      return true;
    }
    int order = report.session().compareTo(known.what().session());
    return order > 0 || (order == 0 && report.sequence() > known.what().sequence());
  }

  /** Records the report if it is newer than the node's last one. */
  public Observations with(NodeReport report, MonotonicTime now) {
    if (!isNews(report)) {
      return this;
    }
    NodeId node = report.session().node();
    WalPosition rank = report.postgres().rank();
    boolean knows = !rank.timeline().equals(TimelineId.NONE);
    return new Observations(
        put(reports, node, new Heard<>(report, now)),
        slots,
        hellos,
        knows ? put(positions, node, rank) : positions,
        upkeep,
        membership,
        steps.with(report, reports.values(), now),
        acknowledged);
  }

  public Observations with(ToldSlot slot, MonotonicTime now) {
    NodeId node = slot.voter().node();
    return new Observations(
        reports,
        put(slots, node, new Heard<>(slot, now)),
        hellos,
        positions,
        upkeep,
        membership,
        steps,
        acknowledged);
  }

  public Observations with(NodeId node, Message.Hello hello, MonotonicTime now) {
    return new Observations(
        reports,
        slots,
        put(hellos, node, new Heard<>(hello, now)),
        positions,
        upkeep,
        membership,
        steps,
        acknowledged);
  }

  public Observations with(VoterStatus next) {
    return new Observations(
        reports, slots, hellos, positions, next, membership, steps, acknowledged);
  }

  public Observations with(AcknowledgedWal next) {
    return new Observations(reports, slots, hellos, positions, upkeep, membership, steps, next);
  }

  public Observations with(Membership next) {
    return new Observations(reports, slots, hellos, positions, upkeep, next, steps, acknowledged);
  }

  /**
   * Discards the slot reports, because a new leader must not rely on those sent to an earlier one
   * (R2).
   */
  public Observations withoutSlots() {
    return new Observations(
        reports,
        Collections.emptySortedMap(),
        hellos,
        positions,
        upkeep,
        membership,
        steps,
        acknowledged);
  }

  public Optional<Heard<NodeReport>> report(NodeId node) {
    return Optional.ofNullable(reports.get(node));
  }

  public Optional<WalPosition> position(NodeId node) {
    return Optional.ofNullable(positions.get(node));
  }

  public Optional<Heard<ToldSlot>> slot(NodeId node) {
    return Optional.ofNullable(slots.get(node));
  }

  private static <T> SortedMap<NodeId, T> put(SortedMap<NodeId, T> map, NodeId node, T value) {
    TreeMap<NodeId, T> next = new TreeMap<>(map);
    next.put(node, value);
    return Collections.unmodifiableSortedMap(next);
  }
}
