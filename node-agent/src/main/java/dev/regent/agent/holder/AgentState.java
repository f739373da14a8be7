package dev.regent.agent.holder;

import dev.regent.agent.engine.Job;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.Token;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.Optional;

/**
 * The complete state of an agent. It is not persisted; the guard holds whatever must outlive the
 * daemon. The agent learns the state of PostgreSQL from probes, and changes it with jobs. A job is
 * one operation, such as a start or a promotion.
 *
 * @param obeyed the revision of the last Instruction that this session obeyed (L5)
 * @param order the Instruction in force. It is absent until this daemon has one.
 * @param request the leader's request for this node's WAL position, while the answer must wait for
 *     the WAL receiver to be disconnected and for a new probe (S2)
 * @param clock the last known offset between the wall clock and the boot clock (V5)
 * @param vip whether this node has the VIP
 * @param checkpointed the token under which the checkpoint after the promotion was made
 * @param taskDone the revision that ordered the last completed one-time task, such as a restart
 */
public record AgentState(
    AgentSetup setup,
    Session session,
    Revision obeyed,
    boolean paused,
    Optional<Instruction> order,
    Contact contact,
    Lease lease,
    Facts facts,
    Work work,
    Optional<Asked> request,
    Reporting reporting,
    Duration clock,
    VipSeat vip,
    Optional<Token> checkpointed,
    Optional<Revision> taskDone) {

  /**
   * An unanswered request of the leader for this node's WAL position, and its time of arrival. Only
   * a probe that starts after that time can answer it.
   */
  public record Asked(Message.ReportRequest request, MonotonicTime at) {}

  /** Whether this node has the VIP, as far as this daemon knows (P1). */
  public enum VipSeat {
    /** This node does not have the VIP. */
    AWAY,
    /**
     * An earlier daemon of this session may have added the VIP, so the VIP must be removed before
     * the lease is released (V4, P1).
     */
    UNKNOWN,
    /** This daemon has added the VIP, and refreshes it with each renewal. */
    HELD
  }

  /** The leader that was last heard, and when (R7). */
  public record Contact(Optional<NodeId> leader, Term term, MonotonicTime heardAt) {}

  /**
   * The running job, and when the next one may start.
   *
   * @param cancelled whether the running job has been told to end
   * @param notBefore the earliest time for a retry after a failure
   * @param failures the number of consecutive failures, which determines the delay between retries
   * @param last the job that ended last
   * @param promoting whether a promotion was started and has neither succeeded nor been ended by a
   *     stop. The server may then become writable at any moment, even if a probe shows it in
   *     recovery (V4).
   */
  public record Work(
      long counter,
      Optional<Running> running,
      boolean cancelled,
      boolean fencing,
      MonotonicTime notBefore,
      int failures,
      Optional<Ended> last,
      boolean promoting) {
    static final Work IDLE =
        new Work(0, Optional.empty(), false, false, MonotonicTime.ZERO, 0, Optional.empty(), false);

    Work starting(Running next) {
      return new Work(
          next.number(),
          Optional.of(next),
          false,
          false,
          notBefore,
          failures,
          last,
          promoting || next.job() instanceof Job.Promote);
    }

    Work cancelling() {
      return new Work(counter, running, true, fencing, notBefore, failures, last, promoting);
    }

    Work fencing(boolean next) {
      boolean cancels = cancelled || running.isPresent();
      return new Work(counter, running, cancels, next, notBefore, failures, last, promoting);
    }

    /** Records that the running job has succeeded or was canceled. */
    Work ended(MonotonicTime now) {
      Optional<Ended> done = running.map(job -> new Ended(job.job(), now));
      return new Work(counter, Optional.empty(), false, fencing, now, 0, done, promoting);
    }

    Work failed(MonotonicTime now, MonotonicTime retryAt) {
      Optional<Ended> done = running.map(job -> new Ended(job.job(), now));
      return new Work(
          counter, Optional.empty(), false, fencing, retryAt, failures + 1, done, promoting);
    }

    /** Forgets earlier failures, which say nothing about a new desired state. */
    Work afresh(MonotonicTime now) {
      return new Work(counter, running, cancelled, fencing, now, 0, last, promoting);
    }

    /** Records that the previous daemon may have signaled a promotion. */
    Work maybePromoting() {
      return new Work(counter, running, cancelled, fencing, notBefore, failures, last, true);
    }

    /** Records that no signal to promote is outstanding. */
    Work settled() {
      return new Work(counter, running, cancelled, fencing, notBefore, failures, last, false);
    }
  }

  /**
   * Returns whether the next job may start as soon as any retry delay has passed. The agent must be
   * idle and not paused, and a probe must have started since the last job ended.
   */
  boolean mayStartNext() {
    return !paused
        && work.running().isEmpty()
        && !work.fencing()
        && work.last().filter(last -> facts.observedAt().isBefore(last.at())).isEmpty();
  }

  /**
   * The job that ended last. With few exceptions, no new job is chosen until a probe has seen its
   * result.
   */
  public record Ended(Job job, MonotonicTime at) {}

  /** A job that is running, with the revision of the Instruction under which it was started. */
  public record Running(long number, Job job, Revision revision, MonotonicTime since) {}

  /** The sequence number and time of the last report. {@code due} requests another one now. */
  public record Reporting(long sequence, MonotonicTime sentAt, boolean due) {}
}
