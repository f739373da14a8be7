package dev.regent.agent.cli.terminal;

/** A piece of text and its colour. */
public record Styled(String text, Colour ink) {
  public static Styled plain(String text) {
    return new Styled(text, Colour.PLAIN);
  }
}
