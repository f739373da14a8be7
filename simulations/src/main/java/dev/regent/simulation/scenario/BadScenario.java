package dev.regent.simulation.scenario;

import java.util.List;

/**
 * An invalid scenario file. Each problem names the file and the line, and most also say what is
 * allowed there.
 */
public final class BadScenario extends Exception {
  private static final long serialVersionUID = 1L;

  BadScenario(List<String> problems) {
    super(String.join("\n", problems));
  }
}
