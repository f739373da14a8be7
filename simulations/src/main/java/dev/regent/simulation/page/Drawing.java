package dev.regent.simulation.page;

/**
 * An SVG drawing that is stretched over a whole row of the timeline. It may contain shapes but no
 * text, which would be distorted.
 */
final class Drawing {
  /** The width in the drawing's own units. */
  static final int WIDTH = 1_000;

  /** The height in the drawing's own units. */
  static final int HEIGHT = 100;

  private Drawing() {}

  static String stretched(String kind, String shapes) {
    String frame = "viewBox=\"0 0 %d %d\" preserveAspectRatio=\"none\"".formatted(WIDTH, HEIGHT);
    return "<svg class=\"%s\" %s aria-hidden=\"true\">%s</svg>".formatted(kind, frame, shapes);
  }
}
