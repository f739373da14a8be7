package dev.regent.agent.guard.core;

import java.util.Optional;

/** The guard's answer to a command. */
public sealed interface Answer {
  /** The command has been carried out. */
  record Done() implements Answer {}

  /**
   * The guard refused the command or could not complete it. A refused kill may already have killed
   * some processes.
   */
  record Refused(String reason) implements Answer {}

  /**
   * The answer to {@link GuardCommand.AskRenewal}. It is empty unless the daemon has told the guard
   * how to renew the lease by itself ({@link RenewalPlan}), under a token that is still armed and
   * not dead.
   */
  record Renewing(Optional<RenewalStatus> status) implements Answer {}
}
