package dev.regent.agent.actor;

import dev.regent.agent.engine.Engine;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.agent.service.silence.SilenceLog;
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
 * The dependencies of an {@link AgentActor}.
 *
 * @param lastOrder stores the last Instruction across restarts of the daemon
 * @param workers runs blocking work
 * @param clock reads CLOCK_BOOTTIME
 * @param network sends an envelope (a message with its sender and receiver), which may be lost
 * @param voter supplies what this node's voter knows
 * @param reports receives every report of the agent
 * @param milestones is told of each step that this node completes during a change of primary, such
 *     as leaving recovery or adding the VIP
 * @param lost called when the guard has exited or serves another daemon, or when the actor has
 *     stopped; the daemon then exits
 * @param gate returns the reason why a promotion must not begin, if any; may block
 * @param silences records the gaps in the renewals of the lease while this node is the primary
 * @param pooler supplies the managed pooler's part of a report; never blocks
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
