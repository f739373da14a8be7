package dev.regent.controller.http.metrics;

import java.math.BigDecimal;
import java.util.Optional;

/** Writes Prometheus's text format, in which each metric has a header followed by its samples. */
final class Exposition {
  private final StringBuilder text = new StringBuilder();

  /** Writes the header of a gauge. */
  void head(String name, String help) {
    head(name, "gauge", help);
  }

  void head(String name, String type, String help) {
    text.append("# HELP %s %s\n# TYPE %s %s\n".formatted(name, help, name, type));
  }

  /** One label, with its value escaped as the format requires. */
  static String label(String name, String value) {
    String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    return name + "=\"" + escaped + '"';
  }

  /** Writes a sample, or nothing if its value is unknown. */
  void sample(String name, String labels, Optional<? extends Number> value) {
    value.ifPresent(known ->
        text.append(name)
            .append('{')
            .append(labels)
            .append("} ")
            .append(plain(known))
            .append('\n'));
  }

  /** Formats a number without an exponent, which is easier to read. */
  private static String plain(Number value) {
    return new BigDecimal(value.toString()).toPlainString();
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
