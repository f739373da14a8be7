package dev.regent.agent.cli.terminal;

/** How text looks on a terminal that has colours. */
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
