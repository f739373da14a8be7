package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import java.time.Duration;

/**
 * An action that the agent has decided on in response to an input. The agent's actor performs the
 * effects of an input in order.
 */
public sealed interface AgentEffect {
  /** Sends a message to a node's voter. */
  record Send(NodeId to, Message message) implements AgentEffect {}

  /** Sends a report to every voter. */
  record Broadcast(NodeReport report) implements AgentEffect {}

  /**
   * Gives the guard a new deadline, at which it kills the server. The answer arrives as {@link
   * AgentInput.Armed}.
   */
  record Arm(Token token, MonotonicTime deadline) implements AgentEffect {}

  /** Gives the guard what it needs to renew the lease by itself (G4). */
  record Renew(RenewalPlan plan) implements AgentEffect {}

  /** Asks the guard for its deadline. The answer arrives as {@link AgentInput.Renewing} (G5). */
  record AskRenewal(MonotonicTime at) implements AgentEffect {}

  /** Tells the guard never to arm this token again (V7). */
  record MarkDead(Token token) implements AgentEffect {}

  /**
   * Stores the Instruction's revision in the guard before the agent acts on the Instruction (L5),
   * and saves the Instruction for the next daemon.
   */
  record Obey(Instruction instruction) implements AgentEffect {}

  /** Durably disarms the guard for a committed pause, or ends the pause (H6). */
  record Pause(boolean paused) implements AgentEffect {}

  /**
   * Starts a job, which is one operation on PostgreSQL, such as a start or a promotion. Only one
   * job runs at a time, and its end arrives as {@link AgentInput.JobEnded}.
   */
  record Run(long number, Job job) implements AgentEffect {}

  /** Cancels the running job as soon as that is safe. Its {@code JobEnded} still arrives. */
  record Cancel(long number) implements AgentEffect {}

  /**
   * Removes the VIP and kills PostgreSQL immediately (H2). The result arrives as {@link
   * AgentInput.Fenced}.
   */
  record Fence() implements AgentEffect {}

  /** Has PostgreSQL validate the settings, and sends the result to the leader that asked (M14). */
  record TrySettings(NodeId leader, Message.TrySettings request) implements AgentEffect {}

  /** Probes PostgreSQL now. The result arrives as {@link AgentInput.Observed}. */
  record Look() implements AgentEffect {}

  /** Adds the VIP, or refreshes its lifetime, under the token (P1). */
  record HoldVip(Token token, Duration lifetime) implements AgentEffect {}

  /** Removes the VIP (P1). */
  record DropVip() implements AgentEffect {}

  /**
   * Records that a change of primary has reached a milestone, so that its steps can be timed.
   *
   * @param about the token under which the milestone was reached
   */
  record Reached(Milestone milestone, Token about) implements AgentEffect {}

  /** Writes a line to the log. */
  record Note(boolean warning, String text) implements AgentEffect {}
}
