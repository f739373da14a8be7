package dev.regent.agent.guard;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Token;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Stands in for the guard of a server that never holds a lease. It refuses every request. */
public final class NoGuard implements Guard {
  private static final Answer REFUSED = new Answer.Refused("this server has no guard");

  @Override
  public Session session() {
    throw new GuardLost("this server has no guard");
  }

  @Override
  public Holding holding() {
    return new Holding(
        Optional.empty(),
        Optional.empty(),
        List.of(),
        Revision.NONE,
        false,
        false,
        Optional.empty());
  }

  @Override
  public Answer arm(Token token, MonotonicTime deadline) {
    return REFUSED;
  }

  @Override
  public Answer markDead(Token token) {
    return REFUSED;
  }

  @Override
  public Answer obey(Revision revision) {
    return REFUSED;
  }

  @Override
  public Answer start(PostgresStart start) {
    return REFUSED;
  }

  @Override
  public Answer promote(Token token) {
    return REFUSED;
  }

  @Override
  public Answer kill(boolean orderly) {
    return REFUSED;
  }

  @Override
  public Answer addVip(Token token, Duration validLifetime) {
    return REFUSED;
  }

  @Override
  public Answer dropVip() {
    return REFUSED;
  }

  @Override
  public Answer pause(boolean paused) {
    return REFUSED;
  }

  @Override
  public void onPostgresGone(Runnable gone) {}

  @Override
  public void onLost(Runnable lost) {}

  @Override
  public void close() {}
}
