package dev.regent.simulation.search.lease;

import dev.regent.controller.role.Instructions;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Session;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.search.model.Participants;
import dev.regent.simulation.search.model.SentMessage;
import dev.regent.simulation.search.state.Interner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The messages that the leader, the witness w, sends to every node, including itself, to commit the
 * fixed list of ledger entries that a {@code GrantSequence} defines. Each message is represented by
 * the number that an {@link Interner} gives it.
 */
final class LeaderMessages {
  private static final int NOTHING = -1;

  private final List<Entry> plot;
  private final Interner<SentMessage> posts;
  private final Map<Told, Integer> instructions = new HashMap<>();
  private final int[][] accepts;
  private final int[][] beats;

  private record Told(Session session, int entry) {}

  LeaderMessages(List<Entry> plot, Interner<SentMessage> posts) {
    this.plot = plot;
    this.posts = posts;
    this.accepts = new int[LeaseRow.VOTERS][plot.size()];
    this.beats = new int[LeaseRow.VOTERS][plot.size()];
    for (int to = 0; to < LeaseRow.VOTERS; to++) {
      for (int i = 0; i < plot.size(); i++) {
        Entry entry = plot.get(i);
        accepts[to][i] = number(Participants.NODES.get(to), new Message.Accept(entry));
        Message beat =
            new Message.Beat(entry.revision().term(), entry.revision(), 1, Optional.empty());
        beats[to][i] = number(Participants.NODES.get(to), beat);
      }
    }
  }

  int accept(int voter, int entry) {
    return accepts[voter][entry];
  }

  /** Returns the heartbeat which says that everything up to the entry is committed. */
  int beat(int voter, int entry) {
    return beats[voter][entry];
  }

  /**
   * Returns the Instruction for a committed entry, or nothing if the node has not been granted the
   * primary role up to that entry.
   */
  Optional<Integer> instruction(Session session, int entry) {
    int number = instructions.computeIfAbsent(new Told(session, entry), this::instruct);
    return number == NOTHING ? Optional.empty() : Optional.of(number);
  }

  private int instruct(Told told) {
    Entry entry = plot.get(told.entry());
    Session session = told.session();
    Desired desired = Instructions.desired(entry.state(), session, entry.revision());
    Instruction instruction =
        new Instruction(
            session,
            entry.revision(),
            entry.revision().term(),
            entry.state().voters(),
            entry.state().unnamedTtl(),
            desired,
            entry.state().members(),
            Optional.empty(),
            Optional.empty(),
            entry.state().profile(),
            Optional.empty(),
            Optional.empty());
    return isBystander(session.node(), told.entry())
        ? NOTHING
        : number(session.node(), instruction);
  }

  /**
   * Returns whether the node has not been granted the primary role up to this entry, and so remains
   * in recovery.
   */
  private boolean isBystander(NodeId node, int entry) {
    return plot.subList(0, entry + 1).stream()
        .map(each -> each.state().phase())
        .noneMatch((Phase phase) ->
            phase.lastHolder().filter(holder -> holder.node().equals(node)).isPresent());
  }

  private int number(NodeId to, Message message) {
    return posts.of(new SentMessage(Participants.W, to, message));
  }
}
