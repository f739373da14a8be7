package dev.regent.agent.guard.wire;

import dev.regent.agent.guard.core.Answer;
import dev.regent.agent.guard.core.Armed;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import java.util.List;
import java.util.Optional;

/** A message from a guard to its daemon. */
public sealed interface FromGuard {
  /** The answer to a daemon's first message, the hello. It has the guard's session and state. */
  record Welcome(Session session, Held held) implements FromGuard {}

  /**
   * The answer to a hello if the guard speaks another protocol version. Only the version can be
   * decoded.
   */
  record OtherVersion(int version) implements FromGuard {}

  /** The answer to a command. */
  record Answered(long request, Answer answer) implements FromGuard {}

  /** Reports that the server that the guard started has exited. */
  record PostgresGone() implements FromGuard {}

  /** The state of a guard when a daemon takes it over. */
  record Held(
      Optional<Armed> armed,
      List<Token> dead,
      Revision obeyed,
      boolean paused,
      boolean fired,
      Optional<Long> postmaster) {
    public Held {
      dead = List.copyOf(dead);
    }
  }
}
