package dev.regent.simulation.world.postgres;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.PostgresView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Models the commits that wait for standbys. A <em>rule</em> is one value of {@code
 * synchronous_standby_names}: the standbys, and how many of them must confirm a commit.
 *
 * <p>During a reload, some processes follow the old rule and some the new one, so a commit is
 * released as soon as either rule would release it. A rule that requires no standby releases
 * nothing by itself. The checkpointer or the agent must first clear the flag in shared memory that
 * says that synchronous standbys are defined (S8).
 */
final class Commits {
  private List<SyncRule> rules;
  private SyncRule newest;
  private boolean flagIsSet;
  private boolean protectsCommits = true;
  private final List<Waiting> waiting = new ArrayList<>();

  /** The rows that a reader sees. */
  final BitSet visible = new BitSet();

  private record Waiting(Lsn end, int row, IntConsumer acknowledged) {}

  Commits(SyncRule rule) {
    rules = List.of(rule);
    newest = rule;
    flagIsSet = rule.required() > 0;
  }

  List<SyncRule> inForce() {
    return rules;
  }

  /** Begins a reload, during which both the old and the new rule apply. */
  void announce(SyncRule rule) {
    newest = rule;
    if (!rules.contains(rule)) {
      List<SyncRule> both = new ArrayList<>(rules);
      both.add(rule);
      rules = List.copyOf(both);
    }
  }

  /** Completes a reload, after which only this rule applies. */
  void settle(SyncRule rule) {
    rules = List.of(rule);
    newest = rule;
    flagIsSet |= rule.required() > 0;
  }

  /** The checkpointer reads the settings, and clears the flag if they require no standby. */
  void reloadCheckpointer() {
    flagIsSet &= newest.required() > 0;
  }

  /** The agent clears the flag through the commit library. */
  void clearFlag() {
    flagIsSet = false;
  }

  void await(Lsn end, int row, IntConsumer acknowledged) {
    waiting.add(new Waiting(end, row, acknowledged));
  }

  /** Models {@code regent.protect_commits = off}. */
  void unprotect() {
    protectsCommits = false;
  }

  /** Cancels the waiting statements. Without the commit library, they succeed at once (S6). */
  void cancel() {
    if (!protectsCommits) {
      List<Waiting> canceled = List.copyOf(waiting);
      waiting.clear();
      canceled.forEach(commit -> visible.set(commit.row()));
      canceled.forEach(commit -> commit.acknowledged().accept(commit.row()));
    }
  }

  /**
   * Terminates the waiting backends. This has the effect of {@link #cancel}, except that no client
   * gets an answer.
   */
  void terminate() {
    waiting.replaceAll(commit -> new Waiting(commit.end(), commit.row(), _ -> {}));
    cancel();
  }

  /** Returns whether any rule in force requires no synchronous standby. */
  boolean isAsynchronous() {
    return rules.stream().anyMatch(rule -> rule.required() == 0);
  }

  /** A replication client, as PostgreSQL knows it: only by its name and its flush position. */
  record Client(String name, Lsn flushed) {}

  /**
   * Releases the waiting commits that enough replication clients have confirmed.
   *
   * @param others further replication clients, such as a base backup
   */
  void release(Supplier<List<PostgresView.WalSender>> senders, List<Client> others) {
    if (waiting.isEmpty()) {
      return;
    }
    List<Client> streams = new ArrayList<>(others);
    senders.get().forEach(one -> streams.add(new Client(one.node().name(), one.flushed())));
    Iterator<Waiting> each = waiting.iterator();
    List<Waiting> done = new ArrayList<>();
    while (each.hasNext()) {
      Waiting commit = each.next();
      if (isMet(commit.end(), streams)) {
        each.remove();
        visible.set(commit.row());
        done.add(commit);
      }
    }
    done.forEach(commit -> commit.acknowledged().accept(commit.row()));
  }

  private boolean isMet(Lsn end, List<Client> streams) {
    for (SyncRule rule : rules) {
      if (rule.required() > 0 && confirmations(rule, end, streams) >= rule.required()) {
        return true;
      }
    }
    return !flagIsSet;
  }

  private static int confirmations(SyncRule rule, Lsn end, List<Client> streams) {
    int confirmed = 0;
    for (Client stream : streams) {
      for (NodeId standby : rule.standbys()) {
        confirmed +=
            standby.name().equals(stream.name()) && stream.flushed().isAtLeast(end) ? 1 : 0;
      }
    }
    return confirmed;
  }
}
