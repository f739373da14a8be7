package dev.regent.agent.actor;

import akka.actor.typed.javadsl.ActorContext;
import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.holder.AgentEffect;
import dev.regent.agent.holder.AgentInput;
import dev.regent.agent.holder.AgentState;
import dev.regent.agent.holder.ApplyDelay;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out an agent's effects. Quick ones run at once, and blocking ones run on {@link Workers}.
 */
final class AgentEffectRunner {
  private static final Logger LOG = LoggerFactory.getLogger("dev.regent.agent");

  private final ActorContext<AgentCommand> context;
  private final AgentPorts ports;
  private final Map<Long, Workers.Running> jobs = new TreeMap<>();

  /**
   * Runs changes to the VIP in order, on a thread of their own, so that they do not wait for a kill
   * of PostgreSQL.
   */
  private final Executor vip;

  /** Stores Instructions in the background, so that a stalled disk cannot delay a renewal. */
  private final Executor orders;

  private final AtomicReference<Optional<Instruction>> toKeep =
      new AtomicReference<>(Optional.empty());

  private boolean suspended;

  AgentEffectRunner(ActorContext<AgentCommand> context, AgentPorts ports) {
    this.context = context;
    this.ports = ports;
    this.vip = ports.workers().inOrder("vip");
    this.orders = ports.workers().inOrder("last-order");
  }

  void carryOut(AgentEffect effect, AgentState state, ProbeRunner looks) {
    switch (effect) {
      case AgentEffect.Send(var to, var message) -> send(to, message);
      case AgentEffect.Broadcast(var report) -> {
        ports.reports().accept(report);
        Message message =
            new Message.Report(
                report.with(
                    ports.silences().summary(), ports.pooler().get(), ports.health().get()));
        Stream.concat(
                state.setup().database().nodes().stream(), ports.voter().get().nodes().stream())
            .distinct()
            .forEach(node -> send(node, message));
      }
      case AgentEffect.Arm arm -> arm(arm, state);
      case AgentEffect.Renew(var plan) -> ports.guard().renew(plan);
      case AgentEffect.AskRenewal(var at) ->
          tell(new AgentInput.Renewing(at, ports.guard().renewal()));
      case AgentEffect.MarkDead(var token) -> warnIfRefused(ports.guard().markDead(token));
      case AgentEffect.Obey(var instruction) -> {
        warnIfRefused(ports.guard().obey(instruction.revision()));
        instruction.members().ifPresent(_ -> ports.engine().setDataNodes(dataNodes(state)));
        instruction.serverSettings().ifPresent(ports.engine()::use);
        ports.engine().delay(ApplyDelay.of(instruction, ports.setup().self()));
        ports.engine().relay(instruction.witness());
        keep(instruction);
      }
      case AgentEffect.Pause(var paused) -> warnIfRefused(ports.guard().pause(paused));
      case AgentEffect.Run(var number, var job) -> run(number, job);
      case AgentEffect.Cancel(var number) -> cancel(number);
      case AgentEffect.Fence() -> fence();
      case AgentEffect.Look() -> looks.look();
      case AgentEffect.TrySettings(var leader, var request) -> trySettings(leader, request);
      case AgentEffect.HoldVip(var token, var lifetime) -> inOrder(() -> addVip(token, lifetime));
      case AgentEffect.DropVip() -> inOrder(() -> warnIfRefused(ports.guard().dropVip()));
      case AgentEffect.Reached(var milestone, var about) ->
          ports.milestones().accept(milestone, about);
      case AgentEffect.Note(var warning, var text) -> note(warning, text, state);
    }
  }

  private void trySettings(NodeId leader, Message.TrySettings request) {
    var _ =
        ports
            .workers()
            .start(
                "settings",
                () ->
                    send(
                        leader,
                        new Message.SettingsTried(
                            request.id(),
                            ports.setup().self(),
                            ports.engine().problemsOf(request.settings()))));
  }

  private static List<DataNodeSettings> dataNodes(AgentState state) {
    return state.setup().database().servers();
  }

  void forget(long number) {
    jobs.remove(number);
  }

  /** Stores an Instruction. Only the newest matters, so it replaces one that is still queued. */
  private void keep(Instruction newest) {
    boolean oneWaits = toKeep.getAndSet(Optional.of(newest)).isPresent();
    if (!oneWaits) {
      orders.execute(() -> toKeep.getAndSet(Optional.empty()).ifPresent(ports.lastOrder()::keep));
    }
  }

  private void send(NodeId to, Message message) {
    ports
        .network()
        .accept(
            new Envelope(
                ports.setup().database().name(),
                ports.voter().get().formation(),
                ports.setup().self(),
                to,
                message));
  }

  private void arm(AgentEffect.Arm arm, AgentState state) {
    boolean accepted = ports.guard().arm(arm.token(), arm.deadline()) instanceof Guard.Answer.Done;
    MonotonicTime asked = new MonotonicTime(state.lease().round().bootTimeNanos());
    ports.measures().renewals().add(ports.clock().get().since(asked));
    tell(new AgentInput.Armed(arm.token(), arm.deadline(), accepted));
  }

  private void tell(AgentInput input) {
    context.getSelf().tell(new AgentCommand.Input(input));
  }

  /**
   * Interrupts the running jobs and starts no more. The agent is not told, so it waits forever for
   * the next job that it requests, as if PostgreSQL's tools hung. That is safe, because fencing
   * needs no job (H2), and the guard still enforces its deadline (H3).
   */
  void suspendJobs() {
    suspended = true;
    jobs.values().forEach(Workers.Running::interrupt);
  }

  private void run(long number, Job job) {
    if (suspended) {
      return;
    }
    var self = context.getSelf();
    jobs.put(
        number,
        ports
            .workers()
            .start(
                "job-" + number,
                () -> work(job, result -> self.tell(new AgentCommand.JobEnded(number, result)))));
  }

  /**
   * Runs a job, and reports its end even after an Error, because the agent starts no other job
   * until then.
   */
  private void work(Job job, Consumer<JobResult> end) {
    try {
      end.accept(outcome(job));
    } catch (Error broken) {
      end.accept(internalError(broken));
      throw broken;
    }
  }

  /** Runs a job. An unexpected exception is reported as a failure of the job. */
  private JobResult outcome(Job job) {
    try {
      Optional<JobResult> refusal =
          job instanceof Job.Promote promote ? ports.gate().apply(promote) : Optional.empty();
      return refusal.orElseGet(() -> ports.engine().run(job));
    } catch (Guard.GuardLost lost) {
      ports.lost().accept(String.valueOf(lost.getMessage()));
      return new JobResult.Failed(ProblemCode.GUARD_LOST, String.valueOf(lost.getMessage()), false);
    } catch (RuntimeException unforeseen) {
      LOG.error("a job failed with an internal error: job={}", MessageText.kind(job), unforeseen);
      return internalError(unforeseen);
    }
  }

  private static JobResult internalError(Throwable cause) {
    String detail = cause.getMessage() == null ? "" : " (%s)".formatted(cause.getMessage());
    return new JobResult.Failed(
        ProblemCode.UNFORESEEN, "internal error%s; see the daemon's log".formatted(detail), true);
  }

  private void cancel(long number) {
    Workers.Running running = jobs.get(number);
    if (running != null) {
      running.interrupt();
    }
  }

  /**
   * Drops the VIP and then kills every PostgreSQL process, without waiting for a running job (H2).
   */
  private void fence() {
    var self = context.getSelf();
    var _ =
        ports
            .workers()
            .start(
                "fence",
                () -> {
                  try {
                    warnIfRefused(ports.guard().dropVip());
                    boolean killed = ports.guard().kill(false) instanceof Guard.Answer.Done;
                    ports.measures().fences().add(killed ? 1 : 0);
                    self.tell(new AgentCommand.Input(new AgentInput.Fenced(killed)));
                  } catch (Guard.GuardLost lost) {
                    ports.lost().accept(String.valueOf(lost.getMessage()));
                  }
                });
  }

  private void addVip(Token token, Duration lifetime) {
    Guard.Answer answer = ports.guard().addVip(token, lifetime);
    warnIfRefused(answer);
    if (answer instanceof Guard.Answer.Done) {
      ports.milestones().accept(Milestone.VIP_UP, token);
    }
  }

  private void inOrder(Runnable order) {
    vip.execute(() -> {
      try {
        order.run();
      } catch (Guard.GuardLost lost) {
        ports.lost().accept(String.valueOf(lost.getMessage()));
      }
    });
  }

  private static void warnIfRefused(Guard.Answer answer) {
    if (answer instanceof Guard.Answer.Refused(String reason)) {
      LOG.warn("the guard refused: {}", reason);
    }
  }

  private static void note(boolean warning, String text, AgentState state) {
    if (warning) {
      LOG.warn("{} {}", state.session().node(), text);
    } else {
      LOG.info("{} {}", state.session().node(), text);
    }
  }
}
