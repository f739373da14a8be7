package dev.regent.agent.shutdown;

import static dev.regent.agent.shutdown.ShutdownSwitchover.Next.ASK;
import static dev.regent.agent.shutdown.ShutdownSwitchover.Next.END;
import static dev.regent.agent.shutdown.ShutdownSwitchover.Next.WAIT;
import static dev.regent.agent.shutdown.ShutdownSwitchover.Own.FOLLOWS;
import static dev.regent.agent.shutdown.ShutdownSwitchover.Own.NEITHER;
import static dev.regent.agent.shutdown.ShutdownSwitchover.Own.WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.shutdown.ShutdownSwitchover.Next;
import dev.regent.agent.shutdown.ShutdownSwitchover.Own;
import dev.regent.agent.shutdown.ShutdownSwitchover.Standing;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.state.Phase;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ShutdownSwitchoverTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final Token TOKEN = new Token(revision(10));
  private static final TimelineId TIMELINE = new TimelineId(2);
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static final Phase ON_A = new Phase.Primary(TOKEN, session(A), TIMELINE);
  private static final Phase ON_B = new Phase.Primary(TOKEN, session(B), TIMELINE);
  private static final Phase AWAY_FROM_A =
      new Phase.SwitchingOver(TOKEN, session(A), TIMELINE, B, false);
  private static final Phase AWAY_FROM_B =
      new Phase.SwitchingOver(TOKEN, session(B), TIMELINE, A, false);
  private static final Phase REVOKED =
      new Phase.Revoked(TOKEN, session(A), RevokeReason.SWITCHOVER, Optional.of(B), false, false);
  private static final Phase REVOKED_FOR_A =
      new Phase.Revoked(TOKEN, session(B), RevokeReason.SWITCHOVER, Optional.of(A), false, false);
  private static final Phase TO_B = new Phase.Granted(TOKEN, session(B), TIMELINE, false);
  private static final Phase PAUSED = new Phase.Paused(Optional.of(A));

  /**
   * One check of the database's state.
   *
   * @param begun whether a switchover away from this node has begun
   */
  record Step(String name, Phase phase, Own own, boolean begun, Next expected) {}

  static Stream<Step> steps() {
    return Stream.of(
        new Step("a primary is handed over", ON_A, WRITABLE, false, ASK),
        new Step("a standby has nothing to hand over", ON_B, FOLLOWS, false, END),
        new Step("another one's switchover goes on", AWAY_FROM_A, NEITHER, false, WAIT),
        new Step("a switchover to this node is completed", AWAY_FROM_B, FOLLOWS, false, WAIT),
        new Step("a failover is not this daemon's affair", REVOKED, NEITHER, false, END),
        new Step("a promotion of this node is awaited", REVOKED_FOR_A, NEITHER, false, WAIT),
        new Step("nothing changes in a pause", PAUSED, WRITABLE, false, END),
        new Step("revoked, to be released", REVOKED, NEITHER, true, WAIT),
        new Step("granted, to be promoted", TO_B, NEITHER, true, WAIT),
        new Step("promoted, this one stands still", ON_B, NEITHER, true, WAIT),
        new Step("promoted, this one follows", ON_B, FOLLOWS, true, END),
        new Step("aborted, not writable yet", ON_A, NEITHER, true, WAIT),
        new Step("aborted, writable again", ON_A, WRITABLE, true, END));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("steps")
  void goesStepByStep(Step step) {
    Optional<Revision> since = step.begun() ? Optional.of(revision(11)) : Optional.empty();

    assertThat(ShutdownSwitchover.next(A, at(11, step.phase(), step.own()), since))
        .isEqualTo(step.expected());
  }

  @Test
  void waitsForNoSuccessorThatIsStoppingToo() {
    for (Phase phase : List.of(REVOKED, REVOKED_FOR_A, TO_B, ON_B)) {
      Standing allStop = new Standing(phase, revision(11), NEITHER, Set.of());

      assertThat(ShutdownSwitchover.next(A, allStop, Optional.of(revision(11))))
          .as("%s", phase)
          .isEqualTo(END);
    }
  }

  @Test
  void waitsUntilItsOwnVoterHasHeardOfTheSwitchover() {
    assertThat(ShutdownSwitchover.next(A, at(11, ON_A, WRITABLE), Optional.of(revision(12))))
        .isEqualTo(WAIT);
  }

  @Test
  void asksOnceAndReturnsWhenItFollows() throws InterruptedException {
    Script ledger =
        new Script(
            new CommandResult.Accepted(revision(12)),
            at(11, ON_A, WRITABLE),
            at(11, ON_A, WRITABLE),
            at(12, AWAY_FROM_A, NEITHER),
            at(14, TO_B, NEITHER),
            at(15, ON_B, FOLLOWS));

    new ShutdownSwitchover(new DatabaseName("orders"), A, ledger).run(LIMIT);

    assertThat(ledger.asked).singleElement().isInstanceOf(Command.Switchover.class);
    assertThat(ledger.asked.getFirst().by()).contains("daemon of a");
    assertThat(ledger.standings).isEmpty();
  }

  @Test
  void endsAtOnceWhereNobodyCanTakeOver() throws InterruptedException {
    Script ledger =
        new Script(
            new CommandResult.Refused(CommandResult.Kind.UNFIT, "no standby is fit"),
            at(11, ON_A, WRITABLE),
            at(11, ON_A, WRITABLE));

    new ShutdownSwitchover(new DatabaseName("orders"), A, ledger).run(LIMIT);

    assertThat(ledger.asked).hasSize(1);
    assertThat(ledger.standings).hasSize(1);
  }

  @Test
  void endsInTimeWhateverBecomesOfTheSwitchover() throws InterruptedException {
    Script ledger =
        new Script(new CommandResult.Accepted(revision(12)), at(12, AWAY_FROM_A, NEITHER));

    new ShutdownSwitchover(new DatabaseName("orders"), A, ledger).run(Duration.ofMillis(300));

    assertThat(ledger.now().nanos()).isGreaterThanOrEqualTo(Duration.ofMillis(300).toNanos());
  }

  /** Returns the voter's states in order, and then repeats the last one. Each call takes 100 ms. */
  private static final class Script implements ShutdownSwitchover.Ledger {
    private final CommandResult answer;
    private final Deque<Standing> standings;
    private final List<Command> asked = new ArrayList<>();
    private Optional<Standing> last = Optional.empty();
    private long looks;

    private Script(CommandResult answer, Standing... standings) {
      this.answer = answer;
      this.standings = new ArrayDeque<>(List.of(standings));
    }

    @Override
    public Optional<Standing> standing() {
      looks++;
      last = Optional.ofNullable(standings.poll()).or(() -> last);
      return last;
    }

    @Override
    public CompletionStage<CommandResult> ask(Command command, Duration limit) {
      asked.add(command);
      return CompletableFuture.completedFuture(answer);
    }

    @Override
    public MonotonicTime now() {
      return new MonotonicTime(Duration.ofMillis(100).multipliedBy(looks).toNanos());
    }
  }

  private static Standing at(long index, Phase phase, Own own) {
    return new Standing(phase, revision(index), own, Set.of(B));
  }

  private static Revision revision(long index) {
    return new Revision(new Term(1), index);
  }

  private static Session session(NodeId node) {
    return new Session(node, 1, 1);
  }
}
