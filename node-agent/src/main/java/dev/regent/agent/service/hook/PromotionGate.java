package dev.regent.agent.service.hook;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.state.Promotion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the {@code pre-promote} program before this node takes over from another node.
 *
 * <p>The program runs while this node holds the lease and its server is still in recovery. It is
 * part of a job, so fencing does not wait for it. It is not run on the node that was the primary
 * last, which can therefore always resume.
 */
final class PromotionGate {
  private final HookProgram program;
  private final Supplier<Optional<Entry>> ledger;
  private final Consumer<HookResult> history;
  private Optional<Token> passed = Optional.empty();

  /**
   * The fencing token of the previous primary, as of the last time that the program refused a
   * promotion.
   */
  private Optional<Token> refusedAfter = Optional.empty();

  PromotionGate(
      HookProgram program, Supplier<Optional<Entry>> ledger, Consumer<HookResult> history) {
    this.program = program;
    this.ledger = ledger;
    this.history = history;
  }

  /** Returns why the promotion may not begin, or empty if it may. */
  synchronized Optional<JobResult> refusal(Job.Promote job) {
    // The entry that grants this node the primary role may not have reached its disk yet. The entry
    // before it is good enough, because it names the last primary too.
    Optional<Entry> known =
        ledger
            .get()
            .filter(entry -> entry.revision().index() + 1 >= job.token().revision().index());
    Optional<Promotion> last = known.flatMap(entry -> entry.state().lastPromoted());
    boolean takesOver =
        known.isEmpty() || last.filter(one -> !one.node().equals(program.self())).isPresent();
    return takesOver && !passed.equals(Optional.of(job.token()))
        ? ask(job.token(), last)
        : Optional.empty();
  }

  /**
   * Runs the program. After its first refusal, this node loses the primary role, so that another
   * node can be promoted. If this node is chosen again, later refusals are retried under the same
   * fencing token, because each new grant of the role uses up a timeline (S5).
   */
  private Optional<JobResult> ask(Token token, Optional<Promotion> last) {
    Token after = last.map(Promotion::token).orElse(new Token(Revision.NONE));
    try {
      HookResult result =
          program.run(
              List.of(),
              Map.of(
                  "REGENT_OLD_PRIMARY",
                  last.map(one -> one.node().name()).orElse(""),
                  "REGENT_FENCING_TOKEN",
                  token.toString()));
      boolean isAgain = refusedAfter.equals(Optional.of(after));
      if (result.succeeded() || !isAgain) {
        history.accept(result);
      }
      if (result.succeeded()) {
        passed = Optional.of(token);
        return Optional.empty();
      }
      refusedAfter = Optional.of(after);
      return Optional.of(
          new JobResult.Failed(
              ProblemCode.PRE_PROMOTE, "not promoted: " + result.outcome(), isAgain));
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      return Optional.of(
          new JobResult.Failed(ProblemCode.CANCELLED, "cancelled while pre-promote ran", true));
    }
  }
}
