package dev.regent.agent.holder;

import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Message;
import java.util.Optional;

/**
 * An event to which an agent reacts. Some events concern a job, which is one operation on
 * PostgreSQL that the agent has started, such as a promotion.
 */
public sealed interface AgentInput {
  /** A message for the agent ({@link Message#isForAgent}) has arrived. */
  record Received(NodeId from, Message message) implements AgentInput {}

  /** The time returned by {@link Agent#nextWake} has been reached. */
  record Wake() implements AgentInput {}

  /**
   * Information that the daemon adds to the agent's status reports has changed, so a report is due.
   */
  record ReportWanted() implements AgentInput {}

  /** The result of a probe of PostgreSQL that started at {@code begun}. */
  record Observed(Observation observation, MonotonicTime begun) implements AgentInput {}

  /** The running job has opened the server to new clients, and has not ended yet. */
  record Opened() implements AgentInput {}

  /** The job with this number has ended. */
  record JobEnded(long number, JobResult result) implements AgentInput {}

  /** The guard has accepted or refused the deadline of a renewal (H3). */
  record Armed(Token token, MonotonicTime deadline, boolean accepted) implements AgentInput {}

  /**
   * The guard's answer to a request for its deadline ({@link AgentEffect.AskRenewal}).
   *
   * @param askedAt when the agent made that request
   */
  record Renewing(MonotonicTime askedAt, Optional<RenewalStatus> status) implements AgentInput {}

  /** Fencing has ended. It is confirmed if no process of the data directory is left. */
  record Fenced(boolean confirmed) implements AgentInput {}

  /** The guard has killed the server at its deadline, so its token can never be used again (V7). */
  record GuardFired() implements AgentInput {}
}
