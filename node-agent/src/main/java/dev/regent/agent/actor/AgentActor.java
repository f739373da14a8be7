package dev.regent.agent.actor;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.holder.Agent;
import dev.regent.agent.holder.AgentInput;
import dev.regent.agent.holder.AgentState;
import dev.regent.agent.holder.AgentStep;
import dev.regent.agent.service.silence.SilenceWatch;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.message.Instruction;
import java.time.Duration;
import java.util.Optional;

/**
 * The actor around one data node's agent. It reads the clock, passes inputs to the pure functions
 * of {@link Agent} and carries out the resulting effects. It makes no decisions itself.
 *
 * <p>If the guard is lost, the daemon is told to exit. An unexpected exception stops the actor; the
 * daemon then exits, and the guard enforces the lease's deadline (H3).
 */
public final class AgentActor {
  private static final Duration QUICK_PROBE = Duration.ofMillis(10);
  private static final int MOST_QUICK_PROBES = 100;

  private final ActorContext<AgentCommand> context;
  private final TimerScheduler<AgentCommand> timers;
  private final AgentPorts ports;
  private final AgentEffectRunner runner;
  private final ProbeRunner looks;
  private final SilenceWatch silences;
  private AgentState state;
  private int quickProbes;

  /**
   * When the timer expires next. Most steps do not change that time, and then need not set the
   * timer again.
   */
  private Optional<MonotonicTime> alarm = Optional.empty();

  private AgentActor(
      ActorContext<AgentCommand> context, TimerScheduler<AgentCommand> timers, AgentPorts ports) {
    this.context = context;
    this.timers = timers;
    this.ports = ports;
    this.runner = new AgentEffectRunner(context, ports);
    this.looks = new ProbeRunner(context.getSelf(), ports);
    this.silences = new SilenceWatch(ports.silences());
    this.state = Agent.initial(ports.setup(), takeOver(ports), ports.clock().get());
  }

  /** Creates the actor for the agent that {@code ports.setup()} describes. */
  public static Behavior<AgentCommand> create(AgentPorts ports) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new AgentActor(context, timers, ports).start()));
  }

  private static Agent.TakeOver takeOver(AgentPorts ports) {
    Guard.Holding holding = ports.guard().holding();
    return new Agent.TakeOver(
        ports.guard().session(),
        holding.obeyed(),
        holding.paused(),
        holding.dead(),
        holding.armed(),
        holding.fired(),
        ports.lastOrder().read());
  }

  private Behavior<AgentCommand> start() {
    var self = context.getSelf();
    ports.engine().onChange(() -> self.tell(new AgentCommand.LookNow()));
    ports.engine().relay(state.order().flatMap(Instruction::witness));
    startProbing();
    schedule();
    return Behaviors.receive(AgentCommand.class)
        .onAnyMessage(command -> {
          onCommand(command);
          return Behaviors.same();
        })
        .onSignal(
            PostStop.class,
            stopped -> {
              ports.lost().accept("the agent stopped");
              return Behaviors.same();
            })
        .build();
  }

  private void onCommand(AgentCommand command) {
    switch (command) {
      case AgentCommand.Delivered(var envelope) ->
          decide(new AgentInput.Received(envelope.from(), envelope.message()));
      case AgentCommand.Input(var input) -> decide(input);
      case AgentCommand.Wake() -> {
        alarm = Optional.empty();
        decide(new AgentInput.Wake());
      }
      case AgentCommand.LookNow() -> looks.look();
      case AgentCommand.Looked(var observation, var begun) -> {
        looks.done();
        decide(new AgentInput.Observed(observation, begun));
        probeSoonIfClientsWait();
      }
      case AgentCommand.SuspendJobs(var done) -> {
        runner.suspendJobs();
        done.run();
      }
      case AgentCommand.JobEnded(var number, var result) -> {
        runner.forget(number);
        decide(new AgentInput.JobEnded(number, result));
      }
    }
  }

  private void decide(AgentInput input) {
    ClockReading now = ClockReading.take(ports.clock(), ports.wall());
    AgentStep step = Agent.decide(state, input, now.boot(), now.wall());
    boolean retimed = !step.next().setup().election().equals(state.setup().election());
    state = step.next();
    if (retimed) {
      startProbing();
    }
    try {
      step.effects().forEach(effect -> runner.carryOut(effect, state, looks));
    } catch (Guard.GuardLost lost) {
      ports.lost().accept(String.valueOf(lost.getMessage()));
    }
    silences.observe(input, step, now.boot());
    schedule();
  }

  private void startProbing() {
    Duration beat = state.setup().election().beatInterval();
    timers.startTimerWithFixedDelay(new AgentCommand.LookNow(), Duration.ZERO, beat);
  }

  /**
   * Probes again soon while a newly promoted primary admits no clients because its standbys have
   * yet to catch up (R6). That usually takes only a fraction of the time between two regular
   * probes.
   */
  private void probeSoonIfClientsWait() {
    if (!Agent.awaitsStandbys(state)) {
      quickProbes = 0;
    } else if (quickProbes < MOST_QUICK_PROBES) {
      quickProbes++;
      timers.startSingleTimer("quick probe", new AgentCommand.LookNow(), QUICK_PROBE);
    }
  }

  private void schedule() {
    MonotonicTime wake = Agent.nextWake(state);
    if (alarm.equals(Optional.of(wake))) {
      return;
    }
    alarm = Optional.of(wake);
    Duration delay = wake.since(ports.clock().get());
    timers.startSingleTimer(
        AgentCommand.Wake.class,
        new AgentCommand.Wake(),
        delay.isPositive() ? delay : Duration.ofMillis(1));
  }
}
