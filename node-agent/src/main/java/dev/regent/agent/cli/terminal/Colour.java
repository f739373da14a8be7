package dev.regent.agent.cli.terminal;

/** The styles of text on a terminal that supports color. */
public enum Colour {
  PLAIN(""),
  BOLD("1"),
  DIM("2"),
  GOOD("32"),
  WARN("33"),
  BAD("31");

  private final String code;

  Colour(String code) {
    this.code = code;
  }

  String paint(String text, boolean colour) {
    return colour && !code.isEmpty() && !text.isEmpty()
        ? "\u001b[%sm%s\u001b[0m".formatted(code, text)
        : text;
  }
}
