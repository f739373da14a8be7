package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.witness.core.StandbyWatch;
import dev.regent.agent.engine.witness.core.WalRate;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.witness.RelayReport;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when the {@link Relay} rests (N13). While the synchronous standbys keep up with a busy
 * primary, a stream to the witness would only take CPU time from clients.
 */
final class RelayRest {
  /** The most WAL that the relay may have to send when it wakes, besides that of one segment. */
  static final long BACKLOG_BYTES = 16L << 20;

  private static final Duration STEP = Duration.ofMillis(500);
  private static final Duration ANSWER = Duration.ofMillis(1500);

  private final Waits waits;
  private WalRate rate;
  private Lsn written = Lsn.ZERO;
  private boolean isAllowed;
  private boolean isHeldAwake;
  private Optional<Lsn> position = Optional.empty();
  private long answeredAt;

  RelayRest(Waits waits) {
    this.waits = waits;
    this.rate = WalRate.unknown(new MonotonicTime(waits.now()));
  }

  synchronized void written(Lsn flushed, MonotonicTime now) {
    written = flushed;
    rate = rate.seen(flushed, now);
  }

  /** Takes the latest knowledge of the standbys, and wakes the relay if it is needed. */
  synchronized void update(boolean isUnneeded, StandbyWatch standbys) {
    isAllowed =
        isUnneeded
            && rate.isBusy()
            && standbys.state() == RelayReport.Standbys.STEADY
            && standbys.confirmed().bytesSince(standbys.needed()) <= BACKLOG_BYTES;
    notifyAll();
  }

  synchronized void holdAwake(boolean isHeld) {
    isHeldAwake = isHeld;
    notifyAll();
  }

  synchronized boolean isDue() {
    return isAllowed && !isHeldAwake;
  }

  synchronized boolean isDueAt(Lsn end) {
    return isDue() && !rate.needsBurst(end, written);
  }

  /** Notes that the store has just answered, and waits until it is time to ask it again. */
  synchronized void restAt(Lsn end) throws InterruptedIOException {
    position = Optional.of(end);
    answeredAt = waits.now();
    try {
      while (isDueAt(end) && !waits.passed(answeredAt, STEP)) {
        wait(STEP.toMillis());
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the relay was stopped");
    }
  }

  /**
   * Returns the store's end while the relay rests, unless the witness has stopped answering. The
   * answer outlasts the rest briefly, which gives the relay's WAL sender time to catch up.
   */
  synchronized Optional<Lsn> position() {
    return position.filter(_ -> !waits.passed(answeredAt, ANSWER));
  }
}
