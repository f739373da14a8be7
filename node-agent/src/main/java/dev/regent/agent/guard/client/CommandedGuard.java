package dev.regent.agent.guard.client;

import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.core.Answer.Renewing;
import dev.regent.agent.guard.core.Armed;
import dev.regent.agent.guard.core.GuardCommand;
import dev.regent.agent.guard.core.KillMode;
import dev.regent.agent.guard.core.Launch;
import dev.regent.agent.guard.core.RenewalStatus;
import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import java.time.Duration;
import java.util.Optional;

/**
 * Implements {@link Guard} by sending the guard a {@link GuardCommand} for each request, with a
 * timeout. A subclass provides the transport, which differs between the daemon and the simulator.
 */
public abstract class CommandedGuard implements Guard {
  /** The timeout of commands that the guard answers from memory. */
  private static final Duration ANSWER = Duration.ofSeconds(1);

  /** The timeout of commands that write to disk, fork, change an address or kill processes. */
  private static final Duration DEED = Duration.ofSeconds(6);

  /**
   * Whether the guard may be paused. It is empty until this daemon has armed the guard or called
   * {@link #pause}; until then, {@link #holding} has the answer.
   */
  private volatile Optional<Boolean> isPaused = Optional.empty();

  /**
   * Sends a command and waits for its answer.
   *
   * @throws GuardLost if no answer arrives within the limit
   */
  protected abstract dev.regent.agent.guard.core.Answer exchange(
      GuardCommand command, Duration limit);

  private Answer answer(GuardCommand command, Duration limit) {
    return translate(exchange(command, limit));
  }

  @Override
  public void renew(RenewalPlan plan) {
    var _ = exchange(new GuardCommand.Renew(plan), ANSWER);
  }

  @Override
  public Optional<RenewalStatus> renewal() {
    return exchange(new GuardCommand.AskRenewal(), ANSWER) instanceof Renewing(var status)
        ? status
        : Optional.empty();
  }

  @Override
  public Answer arm(Token token, MonotonicTime deadline) {
    // An arming that ends a pause waits for the disk.
    Duration limit = isPaused.orElseGet(() -> holding().paused()) ? DEED : ANSWER;
    Answer answer = answer(new GuardCommand.Arm(new Armed(token, deadline)), limit);
    if (answer instanceof Answer.Done) {
      isPaused = Optional.of(false);
    }
    return answer;
  }

  @Override
  public Answer markDead(Token token) {
    return answer(new GuardCommand.MarkDead(token), ANSWER);
  }

  @Override
  public Answer obey(Revision revision) {
    return answer(new GuardCommand.Obey(revision), ANSWER);
  }

  @Override
  public Answer start(PostgresStart start) {
    Launch launch =
        new Launch(start.command(), start.environment(), start.dataDirectory(), start.logFile());
    return answer(new GuardCommand.Start(launch), DEED);
  }

  @Override
  public Answer promote(Token token) {
    return answer(new GuardCommand.Promote(token), DEED);
  }

  @Override
  public Answer kill(boolean orderly) {
    return answer(
        new GuardCommand.Kill(orderly ? KillMode.QUIT_THEN_KILL : KillMode.AT_ONCE), DEED);
  }

  @Override
  public Answer addVip(Token token, Duration validLifetime) {
    return answer(new GuardCommand.AddVip(token, validLifetime), DEED);
  }

  @Override
  public Answer dropVip() {
    return answer(new GuardCommand.DropVip(), DEED);
  }

  @Override
  public Answer pause(boolean paused) {
    Answer answer = answer(new GuardCommand.Pause(paused), DEED);
    isPaused = Optional.of(paused || !(answer instanceof Answer.Done));
    return answer;
  }

  protected static Answer translate(dev.regent.agent.guard.core.Answer answer) {
    return switch (answer) {
      case dev.regent.agent.guard.core.Answer.Done(), Renewing(_) -> new Answer.Done();
      case dev.regent.agent.guard.core.Answer.Refused(String reason) -> new Answer.Refused(reason);
    };
  }
}
