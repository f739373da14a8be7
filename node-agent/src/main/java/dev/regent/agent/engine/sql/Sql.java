package dev.regent.agent.engine.sql;

import com.google.errorprone.annotations.CompileTimeConstant;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A statement, or a part of one, that consists of constant text and quoted values. The build fails
 * when a template is not a compile-time constant, so a value cannot be concatenated into one.
 *
 * <p>Values are quoted rather than bound, because replication connections, psql and single-user
 * mode have no parameters.
 */
public final class Sql {
  private final String text;

  private Sql(String text) {
    this.text = text;
  }

  /**
   * Replaces each {@code ?} in the template by a value. An {@code Sql} is inserted as it is. Any
   * other value becomes a string literal, whose type PostgreSQL infers from its context.
   */
  public static Sql of(@CompileTimeConstant String template, Object... values) {
    String[] parts = template.split("\\?", -1);
    if (parts.length != values.length + 1) {
      throw new IllegalArgumentException(values.length + " values do not fit: " + template);
    }
    StringBuilder text = new StringBuilder(parts[0]);
    for (int i = 0; i < values.length; i++) {
      text.append(quoted(values[i])).append(parts[i + 1]);
    }
    return new Sql(text.toString());
  }

  /** Returns the quoted name of a role, a setting or another object. */
  public static Sql identifier(String name) {
    return new Sql(Quote.identifier(name));
  }

  /** Joins values, each of which is treated as {@link #of} treats it. */
  public static Sql join(@CompileTimeConstant String separator, List<?> values) {
    return new Sql(values.stream().map(Sql::quoted).collect(Collectors.joining(separator)));
  }

  /** Returns a {@code text[]} for {@code = ANY (?)}. Unlike a list for IN, it may be empty. */
  public static Sql array(List<?> values) {
    return of("ARRAY[?]::text[]", join(", ", values));
  }

  private static String quoted(Object value) {
    return value instanceof Sql sql ? sql.text : Quote.literal(value.toString());
  }

  /** Returns the text to send to the server. */
  public String text() {
    return text;
  }

  /** Returns the text for messages, without any password verifier. */
  @Override
  public String toString() {
    return text.replaceAll("PASSWORD '[^']*'", "PASSWORD '...'");
  }
}
