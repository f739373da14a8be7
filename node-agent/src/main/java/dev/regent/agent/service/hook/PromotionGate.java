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
 * Runs the operator's {@code pre-promote} program, which can veto the promotion, before this node
 * takes over from another node.
 *
 * <p>The program runs while this node holds the lease and its server is still in recovery. It runs
 * in the background as part of the promotion job, so a slow program does not delay fencing. It is
 * skipped if the local journal shows that this node was the last primary, or that there was none,
 * so the program cannot keep the last primary from resuming its role.
 */
final class PromotionGate {
  private final HookProgram program;
  private final Supplier<Optional<Entry>> ledger;
  private final Consumer<HookResult> history;
  private Optional<Token> passed = Optional.empty();

  /**
   * The fencing token of the primary that this node was to replace when the program last refused.
   * It identifies a repeated refusal to replace the same primary.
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
   * Runs the program. Its first refusal is a final failure, so this node loses the primary role and
   * another node can be promoted. If this node is chosen again to replace the same primary, a
   * further refusal is a temporary failure: the node keeps its fencing token and runs the program
   * again. Otherwise the role would be granted again and again, and each grant uses up a timeline
   * (S5).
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
