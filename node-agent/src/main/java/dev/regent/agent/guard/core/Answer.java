package dev.regent.agent.guard.core;

/** The guard's answer to a command. */
public sealed interface Answer {
  /** The command has been carried out. */
  record Done() implements Answer {}

  /** The command was refused, and nothing was done. */
  record Refused(String reason) implements Answer {}
}
