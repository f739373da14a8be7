package dev.regent.agent.guard.core;

import java.util.List;

/** Describes how to start a server in recovery (H1), and where its output goes. */
public record Launch(
    List<String> command, List<String> environment, String dataDirectory, String logFile) {
  public Launch {
    command = List.copyOf(command);
    environment = List.copyOf(environment);
  }
}
