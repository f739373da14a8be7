package dev.regent.agent.engine.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.config.postgres.PostgresConf;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.protocol.Endpoint;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.util.regex.Pattern;

/** Quotes a value for each syntax in which PostgreSQL and its tools take one. */
public final class Quote {
  private static final Pattern PLAIN_HOST = Pattern.compile("[A-Za-z0-9._:%-]+");

  private Quote() {}

  /**
   * Returns an SQL string literal for the UTF-8 bytes of the value. It is one line of printable
   * ASCII, so it means the same to the server, psql and single-user mode, whatever {@code
   * standard_conforming_strings}, {@code backslash_quote} and {@code client_encoding} are.
   */
  static String literal(String value) {
    StringBuilder body = new StringBuilder();
    for (byte next : value.getBytes(UTF_8)) {
      if (next == '\'') {
        body.append("''");
      } else if (next == '\\' || !isPrintableAscii(next)) {
        body.append("\\x%02X".formatted(next));
      } else {
        body.append((char) next);
      }
    }
    return (body.indexOf("\\") < 0 ? "'" : "E'") + body + "'";
  }

  /** Returns an SQL identifier, which is also one line of printable ASCII. */
  static String identifier(String name) {
    if (name.chars().allMatch(Quote::isPrintableAscii)) {
      return name(name);
    }
    StringBuilder escaped = new StringBuilder("U&\"");
    name.codePoints().forEach(point -> escaped.append("\\+%06X".formatted(point)));
    return escaped.append('"').toString();
  }

  /** Returns a name for {@code synchronous_standby_names} or for PgBouncer's console. */
  public static String name(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Returns a value for a line of {@code postgresql.conf}, always in quotes. */
  public static String setting(String value) {
    String literal = PostgresConf.literal(value);
    return literal.startsWith("'") ? literal : "'" + literal + "'";
  }

  /** Returns a value for a libpq connection string. */
  public static String conninfo(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  /**
   * Returns the {@code host} and {@code port} of a libpq connection string. An ordinary host is not
   * quoted, so that the text equals what earlier releases of Regent wrote. Any change to the text
   * of {@code primary_conninfo} would interrupt replication.
   */
  public static String hostAndPort(Endpoint endpoint) {
    String host = endpoint.host();
    return "host=%s port=%s"
        .formatted(PLAIN_HOST.matcher(host).matches() ? host : conninfo(host), endpoint.port());
  }

  /** Returns a URL for pgjdbc in which neither the host nor the database can set a property. */
  public static String jdbcUrl(Endpoint endpoint, String database) {
    String host = endpoint.host();
    if (!PLAIN_HOST.matcher(host).matches()) {
      host = URLEncoder.encode(host, UTF_8);
    } else if (host.contains(":")) {
      // An IPv6 address is written out in full, because pgjdbc compares this text with the
      // certificate's address, which Java prints that way.
      host = "[" + IpAddresses.ipv6(host).map(InetAddress::getHostAddress).orElse(host) + "]";
    }
    return "jdbc:postgresql://%s:%s/%s"
        .formatted(host, endpoint.port(), URLEncoder.encode(database, UTF_8));
  }

  /**
   * Returns a line of a password file that applies to every server.
   *
   * @throws IllegalArgumentException for a line break, which that format cannot hold
   */
  public static String passfileLine(String role, String password) {
    return "*:*:*:" + passfileField(role) + ":" + passfileField(password) + "\n";
  }

  private static String passfileField(String value) {
    if (value.contains("\n") || value.contains("\r")) {
      throw new IllegalArgumentException("A role or password must not contain a line break.");
    }
    return value.replace("\\", "\\\\").replace(":", "\\:");
  }

  /** Returns a name for a message, on one line and with control characters escaped. */
  public static String forMessage(String name) {
    StringBuilder shown = new StringBuilder();
    name.codePoints()
        .forEach(point ->
            shown.append(
                Character.isISOControl(point)
                    ? "\\x%02X".formatted(point)
                    : Character.toString(point)));
    return shown.toString();
  }

  private static boolean isPrintableAscii(int character) {
    return character >= ' ' && character <= '~';
  }
}
