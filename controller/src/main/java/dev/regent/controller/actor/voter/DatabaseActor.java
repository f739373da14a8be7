package dev.regent.controller.actor.voter;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import akka.persistence.typed.javadsl.SignalHandler;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.task.WorkCounter;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterState;
import dev.regent.controller.voter.VoterStep;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.journal.JournalEvent;
import java.time.Duration;
import java.util.Optional;

/**
 * The actor that runs one voter. It reads the clock, lets the core ({@link VoterLogic}) decide,
 * persists the resulting events, and only then performs the effects. It makes no decisions itself.
 *
 * <p>It keeps these invariants:
 *
 * <ol>
 *   <li>No effect of a decision happens before that decision's events are durable. The exception is
 *       a leader's proposal of an entry to the other voters ({@link VoterStep#early}).
 *   <li>Nothing else is decided while a write is in progress.
 *   <li>After each start, the core's first input is {@link VoterInput.Recovered}, which says that
 *       the journal has been read. No volatile state from before the start is kept (V3).
 *   <li>The high-water mark is written after the journal and before the effects that wait for the
 *       journal. The mark is a separate record of how far the journal has come, and so reveals a
 *       journal that has been rolled back (L6).
 * </ol>
 *
 * <p>After a failed write, an unreadable journal or an unexpected exception, the voter pauses and
 * then restarts from its journal. A broken invariant stops it until the daemon restarts. {@link
 * VoterView} shows whether it is restarting or has stopped.
 */
public final class DatabaseActor
    extends EventSourcedBehavior<DatabaseCommand, JournalEvent, Replica> {
  private static final int EVENTS_A_SNAPSHOT = 200;
  private static final int SNAPSHOTS_KEPT = 2;

  /**
   * The pause before a restart needs no random jitter. Jitter spreads the retries of many clients
   * of one resource, and no other node uses this node's journal.
   */
  private static final double NO_JITTER = 0;

  private final ActorContext<DatabaseCommand> context;
  private final DatabaseSetup setup;
  private final DatabasePorts ports;
  private final VoterTimer alarm;
  private final VoterEffectRunner runner;
  private VoterShell shell;

  /** Creates the actor for the voter that {@code setup.voter()} describes. */
  public static Behavior<DatabaseCommand> create(DatabaseSetup setup, DatabasePorts ports) {
    Behavior<DatabaseCommand> voter =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> new DatabaseActor(context, timers, setup, ports)));
    Behavior<DatabaseCommand> stopping =
        Behaviors.supervise(voter)
            .onFailure(Invariants.InvariantViolation.class, SupervisorStrategy.stop());
    return Behaviors.supervise(stopping)
        .onFailure(
            RuntimeException.class,
            SupervisorStrategy.restartWithBackoff(
                Duration.ofMillis(500), Duration.ofSeconds(10), NO_JITTER));
  }

  private DatabaseActor(
      ActorContext<DatabaseCommand> context,
      TimerScheduler<DatabaseCommand> timers,
      DatabaseSetup setup,
      DatabasePorts ports) {
    super(
        PersistenceId.ofUniqueId(
            Journal.persistenceId(setup.voter().database().name(), setup.voter().self())),
        SupervisorStrategy.restartWithBackoff(
                Duration.ofMillis(200), Duration.ofSeconds(5), NO_JITTER)
            .withResetBackoffAfter(Duration.ofSeconds(10)));
    this.context = context;
    this.setup = setup;
    this.ports = ports;
    this.alarm = new VoterTimer(timers, setup.clock());
    this.runner = new VoterEffectRunner(context, setup, ports);
    this.shell = new VoterShell(setup, emptyState());
  }

  @Override
  public Replica emptyState() {
    return Replica.blank(setup.voter().self());
  }

  @Override
  public EventHandler<Replica, JournalEvent> eventHandler() {
    return Replica::apply;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(EVENTS_A_SNAPSHOT, SNAPSHOTS_KEPT);
  }

  @Override
  public CommandHandler<DatabaseCommand, JournalEvent, Replica> commandHandler() {
    return (replica, command) -> onCommand(command);
  }

  private Effect<JournalEvent, Replica> onCommand(DatabaseCommand command) {
    return switch (command) {
      case DatabaseCommand.Input(var input) -> onInput(Optional.of(input));
      case DatabaseCommand.Wake() -> onInput(Optional.of(alarm.rang()));
      case DatabaseCommand.Due() -> onInput(Optional.empty());
      case DatabaseCommand.Ask ask -> onInput(Optional.of(runner.asked(ask)));
      case DatabaseCommand.GetState(var replyTo) -> {
        replyTo.tell(ports.view().snapshot());
        yield Effect().none();
      }
    };
  }

  private Effect<JournalEvent, Replica> onInput(Optional<VoterInput> input) {
    MonotonicTime now = setup.clock().get();
    VoterStep step = shell.decide(input, now);
    runner.carryOut(step.early(), step.next());
    if (step.persist().isEmpty()) {
      shell.become(step.next());
      finish(step);
      return Effect().none();
    }
    return Effect().persist(shell.toStore(step)).thenRun(stored -> onStored(step, stored, now));
  }

  private void onStored(VoterStep step, Replica stored, MonotonicTime since) {
    WorkCounter.LEDGER_WRITES.add();
    shell.become(step.next(), stored);
    finish(step);
    Duration took = setup.clock().get().since(since);
    ports.view().measures().journal().add(took);
    shell.isDue(new VoterInput.PersistTook(took));
    context.getSelf().tell(new DatabaseCommand.Due());
  }

  private void finish(VoterStep step) {
    VoterState next = step.next();
    next.mark().ifPresent(setup.secondPlace()::keep);
    setup.acknowledged().keep(next.observations().acknowledged());
    ports.view().up(next);
    runner.carryOut(step.effects(), next);
    alarm.set(shell.nextWake());
  }

  @Override
  public SignalHandler<Replica> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(RecoveryFailed.class, (replica, failed) -> onJournalFailed(failed.getFailure()))
        .onSignal(PreRestart.instance(), replica -> onLifeEnded())
        .onSignal(PostStop.instance(), replica -> onStopped())
        .build();
  }

  private void onRecovered(Replica replica) {
    shell = new VoterShell(setup, replica);
    runner.forget();
    alarm.forget();
    ports.view().up(shell.state());
    context.getSelf().tell(new DatabaseCommand.Due());
  }

  private void onJournalFailed(Throwable failure) {
    String why = "%s: %s".formatted(setup.diagnosis().get(), failure.getMessage());
    context.getLog().error("The voter cannot read its journal: {}", why, failure);
    ports.view().down(why);
  }

  private void onLifeEnded() {
    String why = setup.diagnosis().get();
    context.getLog().error("The voter starts over from its journal: {}", why);
    ports.view().down("starting over: " + why);
  }

  private void onStopped() {
    ports.view().down("stopped");
  }
}
