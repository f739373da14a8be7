package dev.regent.agent.guard.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.guard.core.GuardCommand;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandedGuardTest {
  private static final Token TOKEN = new Token(new Revision(new Term(1), 1));

  @Test
  void onlyAnArmingThatEndsAPauseMayWaitForTheDisk() {
    Recorder guard = new Recorder();

    guard.arm(TOKEN, new MonotonicTime(1));
    guard.arm(TOKEN, new MonotonicTime(2));
    guard.pause(true);
    guard.arm(TOKEN, new MonotonicTime(3));

    assertThat(guard.limits).map(Duration::toSeconds).containsExactly(6L, 1L, 6L, 6L);
  }

  /** A guard that was paused when the daemon took it over, and that accepts every command. */
  private static final class Recorder extends CommandedGuard {
    final List<Duration> limits = new ArrayList<>();

    @Override
    protected dev.regent.agent.guard.core.Answer exchange(GuardCommand command, Duration limit) {
      limits.add(limit);
      return new dev.regent.agent.guard.core.Answer.Done();
    }

    @Override
    public Session session() {
      return new Session(new NodeId("a"), 1, 1);
    }

    @Override
    public Holding holding() {
      return new Holding(
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Revision.NONE,
          true,
          false,
          Optional.empty());
    }

    @Override
    public void onPostgresGone(Runnable listener) {}

    @Override
    public void onLost(Runnable listener) {}

    @Override
    public void close() {}
  }
}
