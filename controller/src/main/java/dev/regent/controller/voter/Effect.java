package dev.regent.controller.voter;

import dev.regent.protocol.Milestone;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.Message;

/**
 * An action that the voter's actor performs in response to an input, normally after it has
 * persisted the journal events that the same input caused (see {@link VoterStep}).
 */
public sealed interface Effect {
  /**
   * Sends a message to a node's voter or agent ({@link Message#isForAgent}), possibly on this node.
   * The message may be lost, delayed, duplicated or reordered.
   */
  record Send(NodeId to, Message message) implements Effect {}

  /** Answers a command that an operator gave to this node. */
  record Answer(long id, CommandResult result) implements Effect {}

  /** Writes a line to the log. */
  record Note(Level level, String text) implements Effect {}

  /**
   * Records that a change of primary has reached a milestone, so that its steps can be timed.
   *
   * @param about the revision of the entry that the milestone belongs to
   */
  record Reached(Milestone milestone, Revision about) implements Effect {}

  /** The log level of a note. */
  enum Level {
    INFO,
    WARN,
    ERROR
  }
}
