package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Units;
import java.util.Optional;

/**
 * Describes the progress of the lengthy tasks in a status, such as a base backup, a recovery or an
 * upgrade.
 */
public final class ProgressText {
  private ProgressText() {}

  /** Describes the progress of copying files, from a {@code copy} object of the status. */
  public static String copying(JsonObject copy) {
    return "copying, %s %%%s"
        .formatted(
            copy.shown("percent"),
            copy.number("leftMs").map(Units::time).map(" (%s left)"::formatted).orElse(""));
  }

  /**
   * Describes the lengthy task that a node is working on, such as a recovery, unless the node's
   * report is stale. The status of Regent 0.4.0 has only the field {@code copy} instead of {@code
   * progress}.
   */
  public static Optional<String> of(JsonObject node) {
    return node.object("progress")
        .map(step -> step.shown("text"))
        .or(() -> node.object("copy").map(ProgressText::copying))
        .filter(_ -> node.is("reportFresh"));
  }

  /** Describes a restore or an upgrade, with its progress while files are being copied. */
  public static String stage(JsonObject work) {
    return work.shown("text") + work.object("copy").map(copy -> "; " + copying(copy)).orElse("");
  }
}
