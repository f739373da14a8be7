package dev.regent.protocol;

import dev.regent.protocol.text.Limit;
import dev.regent.protocol.text.MessageText;

/**
 * The result of running one of the operator's hooks.
 *
 * @param node the node on which the hook ran
 * @param hook the hook's key in the configuration, such as {@code pre-promote}
 * @param outcome one sentence, without the program's output, which may hold secrets
 */
public record HookResult(
    NodeId node,
    String hook,
    boolean succeeded,
    @Limit(bytes = Limit.MESSAGE_BYTES) String outcome) {
  public static final String PROTECTIVE_ACTION = "protective-action";
  public static final String ACCESS_CHANGED = "access-changed";

  /** Hides secrets and limits the length, because every reader of the history sees the outcome. */
  public HookResult {
    outcome = MessageText.forReaders(outcome);
  }

  /**
   * Records something that Regent did on its own to avert an outage, such as canceling a query or
   * stopping writes. No hook ran, but using this record lets older releases show the action too, as
   * if it were a hook's result.
   */
  public static HookResult protectiveAction(NodeId node, String text) {
    return new HookResult(node, PROTECTIVE_ACTION, true, text);
  }

  /**
   * Records a command that has changed the trust list, which holds a secured cluster's keys and
   * tokens. No hook ran, but using this record lets older releases show the change too, as if it
   * were a hook's result.
   */
  public static HookResult accessChanged(NodeId node, String text) {
    return new HookResult(node, ACCESS_CHANGED, true, text);
  }
}
