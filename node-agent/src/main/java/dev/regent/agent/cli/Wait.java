package dev.regent.agent.cli;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Watches a database until a change is finished. */
final class Wait {
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** In an ordinary change every phase is shorter, and nobody needs to know what it waits for. */
  private static final Duration LONG = Duration.ofSeconds(2);

  private final Outcome outcome;
  private final String path;
  private final Duration timeout;
  private String phase = "";
  private Duration phaseSince = Duration.ZERO;
  private String told = "";
  private Duration copiesToldAt = Duration.ZERO;

  /** What only a person can decide, as the nodes say it; empty when there is nothing. */
  private String choice = "";

  Wait(Outcome outcome, String path, Duration timeout) {
    this.outcome = outcome;
    this.path = path;
    this.timeout = timeout;
  }

  /** Polls until the judgement is final or the time is over; gives the exit code. */
  int until(ShownRevision accepted, Function<Json, Goal.Progress> judgement) {
    return until(accepted, judgement, text -> outcome.end(Outcome.End.DONE, text));
  }

  /**
   * The same where more is to come.
   *
   * @param reached goes on once it is finished as wished
   */
  int until(
      ShownRevision accepted,
      Function<Json, Goal.Progress> judgement,
      ToIntFunction<String> reached) {
    boolean answered = false;
    while (outcome.elapsed().compareTo(timeout) < 0) {
      Optional<Nodes.Read> read = outcome.request().nodes().read(path);
      answered = read.isPresent();
      Optional<Json> now =
          read.map(Nodes.Read::json).filter(status -> ShownRevision.of(status).isAtLeast(accepted));
      now.ifPresent(this::tell);
      now.ifPresent(this::tellCopies);
      Optional<Integer> code = now.map(judgement).flatMap(progress -> end(progress, reached));
      if (code.isPresent()) {
        return code.get();
      }
      if (!pause()) {
        return outcome.end(
            Outcome.End.UNKNOWN,
            "waiting was interrupted, but the change continues; see regent status");
      }
    }
    return answered
        ? outcome.end(
            Outcome.End.TIMEOUT,
            "not finished within %s, but the change continues; see regent status%s"
                .formatted(Amounts.time(timeout.toMillis()), choice.isEmpty() ? "" : "; " + choice))
        : outcome.end(
            Outcome.End.UNKNOWN,
            "the command was accepted, but the nodes have stopped answering: "
                + String.join("; ", outcome.request().nodes().failures()));
  }

  private Optional<Integer> end(Goal.Progress progress, ToIntFunction<String> reached) {
    return switch (progress) {
      case Goal.Progress.Going going -> Optional.empty();
      case Goal.Progress.Reached(var text) -> Optional.of(reached.applyAsInt(text));
      case Goal.Progress.Missed(var text) -> Optional.of(outcome.end(Outcome.End.FAILED, text));
    };
  }

  /** A line for each phase, and one more for what keeps it, if that lasts. */
  private void tell(Json status) {
    if (!status.shown("phaseText").equals(phase)) {
      phase = status.shown("phaseText");
      phaseSince = outcome.elapsed();
    }
    choice =
        status.texts("mayLackWrites").isEmpty()
            ? ""
            : status.texts("problems").stream().findFirst().orElse("");
    boolean lasts = outcome.elapsed().minus(phaseSince).compareTo(LONG) >= 0;
    String why = choice.isEmpty() && lasts ? status.text("waitingForText").orElse("") : choice;
    String text = phase + (why.isEmpty() ? "" : " (" + why + ")");
    if (!text.equals(told)) {
      told = text;
      outcome.step(status.shown("phase"), text);
    }
  }

  private void tellCopies(Json status) {
    if (outcome.elapsed().minus(copiesToldAt).compareTo(LONG) < 0) {
      return;
    }
    copiesToldAt = outcome.elapsed();
    for (Json node : status.objects("nodes")) {
      node.object("copy")
          .filter(_ -> node.is("reportFresh"))
          .map(copy -> node.shown("node") + " is " + StatusText.copying(copy))
          .ifPresent(text -> outcome.step(status.shown("phase"), text));
    }
  }

  /** Returns whether to go on: not when the person interrupts. */
  static boolean pause() {
    try {
      Thread.sleep(PAUSE);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
