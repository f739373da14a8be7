package dev.regent.agent.cli.terminal;

import java.util.ArrayList;
import java.util.List;

/**
 * Lines of styled text. The pieces may contain untrusted text, because rendering escapes them with
 * {@link Printable}.
 */
public final class Text {
  private final List<List<Styled>> lines = new ArrayList<>();

  public Text line(String text) {
    return line(Styled.plain(text));
  }

  public Text line(Styled... pieces) {
    lines.add(List.of(pieces));
    return this;
  }

  public Text blankLine() {
    return line("");
  }

  /** Adds a line such as {@code problem: the disk is full}, with its label highlighted. */
  public Text labelled(String label, String message) {
    return line(new Styled(label, Colour.WARN), Styled.plain(": " + message));
  }

  public Text add(Text more) {
    lines.addAll(more.lines);
    return this;
  }

  /** Returns all lines, each with its line feed. */
  public String render(boolean colour) {
    StringBuilder all = new StringBuilder();
    for (List<Styled> pieces : lines) {
      StringBuilder line = new StringBuilder();
      pieces.forEach(
          piece -> line.append(piece.ink().paint(Printable.message(piece.text()), colour)));
      all.append(line.toString().stripTrailing()).append('\n');
    }
    return all.toString();
  }
}
