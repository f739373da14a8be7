package dev.regent.controller.http.metrics;

import java.math.BigDecimal;
import java.util.Optional;

/** Writes Prometheus' text format: a head for each metric, then its samples. */
final class Exposition {
  private final StringBuilder text = new StringBuilder();

  /** Of a number that goes up and down. */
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

  /** A value that is not known has no sample. */
  void sample(String name, String labels, Optional<? extends Number> value) {
    value.ifPresent(known ->
        text.append(name)
            .append('{')
            .append(labels)
            .append("} ")
            .append(plain(known))
            .append('\n'));
  }

  /** Without an exponent, which people read badly. */
  private static String plain(Number value) {
    return new BigDecimal(value.toString()).toPlainString();
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
