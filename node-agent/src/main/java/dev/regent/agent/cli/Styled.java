package dev.regent.agent.cli;

/** A piece of text and its colour. */
record Styled(String text, Ink ink) {
  static Styled plain(String text) {
    return new Styled(text, Ink.PLAIN);
  }
}
