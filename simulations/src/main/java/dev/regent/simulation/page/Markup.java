package dev.regent.simulation.page;

/**
 * Escapes text for a page. All text from outside this package passes through here, so that a
 * scenario's title or a node's name never becomes markup.
 */
final class Markup {
  private Markup() {}

  /** Escapes text for the content of an element or a quoted attribute. */
  static String text(String plain) {
    StringBuilder escaped = new StringBuilder(plain.length());
    plain
        .codePoints()
        .forEach(point -> {
          switch (point) {
            case '&' -> escaped.append("&amp;");
            case '<' -> escaped.append("&lt;");
            case '>' -> escaped.append("&gt;");
            case '"' -> escaped.append("&quot;");
            case '\'' -> escaped.append("&#39;");
            case '\n', '\t' -> escaped.appendCodePoint(point);
            default -> escaped.append(shown(point));
          }
        });
    return escaped.toString();
  }

  /** Replaces control characters and unpaired surrogates, which a page may not contain. */
  private static String shown(int point) {
    boolean isAllowed =
        !Character.isISOControl(point)
            && Character.getType(point) != Character.SURROGATE
            && point != 0xFFFE
            && point != 0xFFFF;
    return isAllowed ? Character.toString(point) : "\uFFFD";
  }
}
