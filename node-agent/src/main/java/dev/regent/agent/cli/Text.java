package dev.regent.agent.cli;

import java.util.ArrayList;
import java.util.List;

/** Lines of styled text. The pieces may come from anywhere: rendering makes them printable. */
final class Text {
  private final List<List<Styled>> lines = new ArrayList<>();

  Text line(String text) {
    return line(Styled.plain(text));
  }

  Text line(Styled... pieces) {
    lines.add(List.of(pieces));
    return this;
  }

  Text blankLine() {
    return line("");
  }

  /** Adds a line such as {@code problem: the disk is full}, with its label highlighted. */
  Text labelled(String label, String message) {
    return line(new Styled(label, Ink.WARN), Styled.plain(": " + message));
  }

  Text add(Text more) {
    lines.addAll(more.lines);
    return this;
  }

  /** Returns all lines, each with its line feed. */
  String render(boolean colour) {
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
