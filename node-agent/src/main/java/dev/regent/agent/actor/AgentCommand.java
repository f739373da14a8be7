package dev.regent.agent.actor;

import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.holder.AgentInput;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.message.Envelope;

/** A message to an {@link AgentActor}. It never leaves the process. */
public sealed interface AgentCommand {
  /** An envelope for this agent has arrived. */
  record Delivered(Envelope envelope) implements AgentCommand {}

  /** An input for the agent's core. */
  record Input(AgentInput input) implements AgentCommand {}

  /** The wake-up time that the agent requested has come. */
  record Wake() implements AgentCommand {}

  /** Requests a probe of PostgreSQL, periodically or because its state may have changed. */
  record LookNow() implements AgentCommand {}

  /** A probe has ended. */
  record Looked(Observation observation, MonotonicTime begun) implements AgentCommand {}

  /** The daemon is about to stop PostgreSQL: cancel the running job and start no other. */
  record SuspendJobs(Runnable done) implements AgentCommand {}

  /** A job has ended. */
  record JobEnded(long number, JobResult result) implements AgentCommand {}
}
