package dev.regent.simulation.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The record of a run under any scheme, that is, under Regent or the model of another deployment,
 * such as Patroni. Times are nanoseconds since the scenario began. They are virtual, unless the run
 * was on real hosts.
 *
 * @param nodes the nodes, in the order in which they are displayed
 * @param cast the node that a role such as {@code primary} stands for
 * @param changes the changes of the nodes' states in order of time; every node has one at time 0
 * @param marks the events in order of time
 * @param leases the changes of the leases in order of time; empty for a scheme without leases, and
 *     on real hosts
 * @param acknowledged when and by which node each write was acknowledged, in order of time. For the
 *     model of another deployment, it holds only the writes of the client that uses the VIP.
 * @param atVip the acknowledgments that a client of the VIP would have received; empty for the
 *     model of another deployment
 * @param triesEach the average interval between a client's attempts to write
 * @param lost the number of acknowledged writes that are missing at the end
 * @param redundant whether a primary serves at the end, and every standby follows it
 * @param broken the violated invariant, if any, with the events that led to it
 */
public record Recording(
    List<String> nodes,
    SortedMap<String, String> cast,
    List<Change> changes,
    List<Mark> marks,
    List<Lease> leases,
    List<Ack> acknowledged,
    List<Ack> atVip,
    long triesEach,
    long end,
    int lost,
    boolean redundant,
    Optional<String> broken) {
  public Recording {
    nodes = List.copyOf(nodes);
    cast = new TreeMap<>(cast);
    changes = List.copyOf(changes);
    marks = List.copyOf(marks);
    leases = List.copyOf(leases);
    acknowledged = List.copyOf(acknowledged);
    atVip = List.copyOf(atVip);
  }

  /** A node has entered a new state. */
  public record Change(long at, String node, NodeSnapshot look) {}

  /**
   * A node's lease has a new expiry time.
   *
   * @param until the expiry time, which equals {@code at} if the node has lost its lease
   */
  public record Lease(long at, String node, long until) {}

  /** A write was acknowledged by this node. */
  public record Ack(long at, String node) {}

  /** An event on the timeline. */
  public record Mark(long at, Kind kind, String text) {}

  /** The origin of an event. */
  public enum Kind {
    /** The scenario performed a step: a fault, a repair or an operator's command. */
    FAULT,
    /**
     * A decision was made. Under Regent, this is a committed ledger entry. In the model of another
     * deployment, it is the conclusion of a daemon or a script.
     */
    DECISION,
    /** A node carried out an action. */
    DEED
  }

  /** A period during which a condition held. */
  public record Span(long from, long to) {
    public long length() {
      return to - from;
    }
  }

  /** Returns the node that a role or a name stands for. */
  public String node(String word) {
    return cast.getOrDefault(word, word);
  }

  /** Returns the state of a node at the given time. */
  public NodeSnapshot look(String node, long at) {
    NodeSnapshot look = new NodeSnapshot(NodeSnapshot.Part.OFF, false, false);
    for (Change change : changes) {
      if (change.at() <= at && change.node().equals(node)) {
        look = change.look();
      }
    }
    return look;
  }

  /** Returns the time that was left of a node's lease at the given time, or 0 if it had none. */
  public long leaseLeft(String node, long at) {
    long until = 0;
    for (Lease lease : leases) {
      if (lease.at() > at) {
        break;
      }
      until = lease.node().equals(node) ? lease.until() : until;
    }
    return Math.max(0, until - at);
  }

  /** The states of all nodes between two changes. */
  public interface Moment {
    NodeSnapshot of(String node);
  }

  /** A condition on the states of the nodes. */
  @FunctionalInterface
  public interface Condition {
    boolean holds(Moment moment);
  }

  /** Returns the periods during which a condition held, in order. */
  public List<Span> spans(Condition condition) {
    List<Span> spans = new ArrayList<>();
    SortedMap<String, NodeSnapshot> looks = new TreeMap<>();
    nodes.forEach(node -> looks.put(node, new NodeSnapshot(NodeSnapshot.Part.OFF, false, false)));
    long since = -1;
    int next = 0;
    while (next < changes.size()) {
      long at = changes.get(next).at();
      while (next < changes.size() && changes.get(next).at() == at) {
        looks.put(changes.get(next).node(), changes.get(next).look());
        next++;
      }
      boolean holds = condition.holds(node -> looks.getOrDefault(node, look(node, at)));
      if (holds && since < 0) {
        since = at;
      } else if (!holds && since >= 0) {
        spans.add(new Span(since, at));
        since = -1;
      }
    }
    if (since >= 0) {
      spans.add(new Span(since, end));
    }
    return spans;
  }

  /** Returns the longest period without an acknowledged write. */
  public Span longestSilence() {
    return longestSilence(acknowledged);
  }

  /** Returns the longest period without an acknowledged write for a client of the VIP. */
  public Span longestSilenceAtVip() {
    return longestSilence(atVip);
  }

  private Span longestSilence(List<Ack> acks) {
    Span longest = new Span(0, 0);
    long before = 0;
    for (Ack ack : acks) {
      longest = longer(longest, new Span(before, ack.at()));
      before = ack.at();
    }
    return longer(longest, new Span(before, end));
  }

  /** Returns the estimated times of the writes that were not acknowledged, in order. */
  public List<Long> unanswered() {
    List<Long> unanswered = new ArrayList<>();
    long before = 0;
    for (Ack ack : acknowledged) {
      addUnanswered(unanswered, new Span(before, ack.at()));
      before = ack.at();
    }
    addUnanswered(unanswered, new Span(before, end));
    return unanswered;
  }

  /**
   * Adds an unanswered write for each of the client's intervals within the gap. Gaps of up to three
   * intervals are ignored, because a client waits up to one and a half intervals between attempts,
   * and then waits for its commit.
   */
  private void addUnanswered(List<Long> unanswered, Span silence) {
    if (silence.length() > 3 * triesEach) {
      for (long at = silence.from() + triesEach; at < silence.to(); at += triesEach) {
        unanswered.add(at);
      }
    }
  }

  private static Span longer(Span one, Span other) {
    return other.length() > one.length() ? other : one;
  }
}
