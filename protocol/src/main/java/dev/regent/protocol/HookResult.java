package dev.regent.protocol;

import dev.regent.protocol.text.Limit;
import dev.regent.protocol.text.MessageText;

/**
 * How a program of the operator's ended.
 *
 * @param node where it ran
 * @param hook its key in the configuration, as {@code pre-promote}
 * @param outcome one sentence, without the program's output, which may hold secrets
 */
public record HookResult(
    NodeId node,
    String hook,
    boolean succeeded,
    @Limit(bytes = Limit.MESSAGE_BYTES) String outcome) {
  /** Every reader sees the outcome in the history. */
  public HookResult {
    outcome = MessageText.forReaders(outcome);
  }
}
