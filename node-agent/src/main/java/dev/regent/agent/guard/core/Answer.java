package dev.regent.agent.guard.core;

import java.util.Optional;

/** The guard's answer to a command. */
public sealed interface Answer {
  /** The command has been carried out. */
  record Done() implements Answer {}

  /** The command was refused, and nothing was done. */
  record Refused(String reason) implements Answer {}

  /** The answer to {@link GuardCommand.AskRenewal}. It is empty unless a live token has a plan. */
  record Renewing(Optional<RenewalStatus> status) implements Answer {}
}
