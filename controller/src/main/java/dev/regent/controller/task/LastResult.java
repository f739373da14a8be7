package dev.regent.controller.task;

import java.util.Optional;
import java.util.function.Function;

/**
 * Remembers the result of an expensive function for its latest argument. Callers wait for each
 * other, so many of them at once cause only one computation.
 */
public final class LastResult<A, R> {
  private final Function<A, R> function;
  private Optional<Entry<A, R>> last = Optional.empty();

  private record Entry<A, R>(A argument, R result) {}

  public LastResult(Function<A, R> function) {
    this.function = function;
  }

  public synchronized R of(A argument) {
    Entry<A, R> entry =
        last.filter(one -> one.argument().equals(argument))
            .orElseGet(() -> new Entry<>(argument, function.apply(argument)));
    last = Optional.of(entry);
    return entry.result();
  }
}
