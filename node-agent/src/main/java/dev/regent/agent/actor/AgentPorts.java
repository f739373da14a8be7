package dev.regent.agent.actor;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.agent.silence.SilenceLog;
import dev.regent.controller.actor.metrics.VoterMetrics;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.report.NodeReport;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What an {@link AgentActor} is given.
 *
 * @param lastOrder outlives the daemon
 * @param workers runs what blocks
 * @param clock CLOCK_BOOTTIME
 * @param network sends an envelope; may lose it
 * @param voter what the node's own voter knows
 * @param reports is shown every report
 * @param milestones takes what this node does for a change of the primary
 * @param lost is called when the guard is gone or serves another daemon: the daemon ends itself
 * @param gate says why a promotion may not begin; may block
 * @param silences receives this node's silences as the primary
 * @param pooler gives what reports say about the managed pooler; never blocks
 */
public record AgentPorts(
    AgentSetup setup,
    Engine engine,
    Guard guard,
    InstructionStore lastOrder,
    Workers workers,
    Supplier<MonotonicTime> clock,
    InstantSource wall,
    Consumer<Envelope> network,
    Supplier<LocalVoter> voter,
    Consumer<NodeReport> reports,
    BiConsumer<Milestone, Token> milestones,
    Consumer<String> lost,
    Function<Job.Promote, Optional<JobResult>> gate,
    VoterMetrics measures,
    SilenceLog silences,
    Supplier<Optional<PoolerReport>> pooler,
    Supplier<Optional<NodeHealth>> health) {}
