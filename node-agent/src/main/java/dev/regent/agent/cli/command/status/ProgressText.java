package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Units;
import java.util.Optional;

/** Describes the progress of the long steps that a status reports. */
public final class ProgressText {
  private ProgressText() {}

  /** Describes the progress of copying files, from a {@code copy} object of the status. */
  public static String copying(JsonObject copy) {
    return "copying, %s %%%s"
        .formatted(
            copy.shown("percent"),
            copy.number("leftMs").map(Units::time).map(" (%s left)"::formatted).orElse(""));
  }

  /** Describes a node's long step, such as a recovery. Release 0.4.0 shows only a {@code copy}. */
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
