package dev.regent.agent.service.silence;

import dev.regent.agent.guard.core.renewal.RenewalGaps;
import dev.regent.agent.holder.AgentEffect;
import dev.regent.agent.holder.AgentInput;
import dev.regent.agent.holder.AgentState;
import dev.regent.agent.holder.AgentStep;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Detects silences of the primary: gaps between lease renewals, and times in which PostgreSQL
 * hangs. It sees each step of the agent, which is the handling of one input. It runs on the agent's
 * thread, changes nothing in the agent, and touches no file.
 *
 * <p>A gap is measured as the primary measures it when it decides to fence itself: from the sending
 * of one renewal that a majority acknowledged until a majority acknowledges the next. If the lease
 * is lost first, the silence lasts until the node hears a leader again. While the guard renews the
 * lease too, only the guard sees the renewals of both processes. The guard then measures the gaps,
 * and this class records only a gap in which the lease was lost.
 */
public final class SilenceWatch {

  /**
   * A silence of at least this length is always recorded. A shorter gap between renewals is
   * recorded only if it exceeds the renew interval by {@link RenewalGaps#UNUSUAL}. A shorter hang
   * of PostgreSQL is never recorded.
   */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final SilenceLog log;
  private final RoundTrips roundTrips = new RoundTrips();
  private Optional<Renewal> last = Optional.empty();
  private Optional<MonotonicTime> hungSince = Optional.empty();

  private record Renewal(Token token, MonotonicTime sentAt, Duration interval) {}

  public SilenceWatch(SilenceLog log) {
    this.log = log;
  }

  /** Takes note of one step of the agent. */
  public void observe(AgentInput input, AgentStep step, MonotonicTime now) {
    watchRenewals(input, step, now);
    watchPostgres(step.next(), now);
    watchRoundTrips(input, step.next(), now);
  }

  /**
   * Measures the round trip to each voter. Answers that arrive after a majority has answered count
   * too, because they come from the distant voters.
   */
  private void watchRoundTrips(AgentInput input, AgentState state, MonotonicTime now) {
    Optional<Token> token = state.lease().token();
    if (token.isEmpty()) {
      roundTrips.keepOnly(_ -> false);
      log.setFarthest(Optional.empty());
    } else if (input instanceof AgentInput.Received(_, Message.LeaseAck ack)
        && ack.token().equals(token.get())
        && !ack.voter().node().equals(ack.session().node())) {
      roundTrips.add(ack.voter().node(), now.since(new MonotonicTime(ack.round().bootTimeNanos())));
      state.order().ifPresent(order -> roundTrips.keepOnly(order.voters().nodes()::contains));
      log.setFarthest(roundTrips.farthest());
    }
  }

  private void watchRenewals(AgentInput input, AgentStep step, MonotonicTime now) {
    Optional<Token> token = step.next().lease().token();
    if (input instanceof AgentInput.Renewing(_, var status) && status.isPresent()) {
      last =
          last.map(known ->
              new Renewal(
                  known.token(),
                  MonotonicTime.max(known.sentAt(), status.get().round()),
                  known.interval()));
    }
    if (!(input instanceof AgentInput.Received(_, Message message))) {
      return;
    }
    if (message instanceof Message.LeaseAck ack
        && step.effects().stream().anyMatch(AgentEffect.Arm.class::isInstance)) {
      MonotonicTime sentAt = new MonotonicTime(ack.round().bootTimeNanos());
      last.ifPresent(before -> {
        log.served(Collections.max(List.of(Duration.ZERO, sentAt.since(before.sentAt()))));
        if (!step.next().lease().delegation().active()) {
          end(before, now);
        }
      });
      last =
          Optional.of(
              new Renewal(ack.token(), sentAt, step.next().setup().lease().renewInterval()));
    } else if (message instanceof Instruction && !last.map(Renewal::token).equals(token)) {
      last.ifPresent(before -> end(before, now));
      last = Optional.empty();
    }
  }

  /**
   * Records a gap between renewals if it is long enough. If the configuration sets a longer renew
   * interval than any profile has, the excess does not count as silence.
   */
  private void end(Renewal before, MonotonicTime now) {
    Duration extra = before.interval().minus(Profile.RELAXED.lease().renewInterval());
    Duration silence = now.since(before.sentAt()).minus(extra.isPositive() ? extra : Duration.ZERO);
    if (silence.compareTo(SHORTEST) >= 0
        || silence.compareTo(before.interval().plus(RenewalGaps.UNUSUAL)) >= 0) {
      log.silent(silence, false, false);
    }
  }

  private void watchPostgres(AgentState state, MonotonicTime now) {
    boolean serves =
        state.lease().token().isPresent()
            && state.order().filter(order -> order.desired() instanceof Desired.Serve).isPresent();
    Optional<MonotonicTime> hung = state.facts().hungSince().filter(_ -> serves);
    if (hung.isEmpty() && hungSince.isPresent()) {
      Duration hang = now.since(hungSince.get());
      if (hang.compareTo(SHORTEST) >= 0) {
        log.silent(hang, true, !serves);
      }
    }
    hungSince = hung;
  }
}
