package dev.regent.config.patroni;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads booleans and integers the way Patroni does.
 *
 * <p>Patroni converts every value to text before it parses it, so each method takes the text of a
 * YAML or JSON scalar. An empty result means that Patroni does not understand the value either.
 * Patroni then silently uses a default; callers should report the value instead.
 */
public final class PatroniValues {
  /** The accepted booleans, for error messages. */
  public static final String BOOLEANS = "true, false, on, off, yes, no, 1 or 0";

  private static final Pattern INTEGER =
      Pattern.compile("([-+]?)(?:0x([0-9a-fA-F]+)|(0[0-7]*)|([1-9][0-9]*))");
  private static final Pattern REAL = Pattern.compile("[-+]?[0-9]*\\.?[0-9]+(?:[eE][-+]?[0-9]+)?");
  private static final int MAX_LENGTH = 100;

  private static final List<Unit> SIZES =
      List.of(
          new Unit("TB", 1L << 40),
          new Unit("GB", 1L << 30),
          new Unit("MB", 1L << 20),
          new Unit("kB", 1L << 10),
          new Unit("B", 1));
  private static final List<Unit> TIMES =
      List.of(
          new Unit("d", 86_400),
          new Unit("h", 3_600),
          new Unit("min", 60),
          new Unit("s", 1),
          new Unit("ms", 1e-3),
          new Unit("us", 1e-6));

  private PatroniValues() {}

  /** The values of Patroni's {@code synchronous_mode}. */
  public enum SynchronousMode {
    OFF,
    ON,
    QUORUM
  }

  private record Unit(String name, double factor) {}

  /**
   * Patroni's {@code parse_bool}. It ignores case, but accepts neither surrounding spaces nor
   * abbreviations such as {@code t}.
   */
  public static Optional<Boolean> parseBoolean(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "on", "true", "yes", "1" -> Optional.of(true);
      case "off", "false", "no", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** A boolean, or {@code quorum} in any case. */
  public static Optional<SynchronousMode> parseSynchronousMode(String text) {
    return text.toLowerCase(Locale.ROOT).equals("quorum")
        ? Optional.of(SynchronousMode.QUORUM)
        : parseBoolean(text).map(on -> on ? SynchronousMode.ON : SynchronousMode.OFF);
  }

  /**
   * Patroni's {@code parse_int} without a unit: a decimal, octal ({@code 010}) or hexadecimal
   * ({@code 0x10}) integer, or a real number that is rounded half to even.
   */
  public static Optional<Long> parseInteger(String text) {
    return parse(text, List.of());
  }

  /** An integer that may have one of the units B, kB, MB, GB and TB, as a number of bytes. */
  public static Optional<Long> parseBytes(String text) {
    return parse(text, SIZES);
  }

  /** An integer that may have one of the units us, ms, s, min, h and d, as a number of seconds. */
  public static Optional<Long> parseSeconds(String text) {
    return parse(text, TIMES);
  }

  private static Optional<Long> parse(String value, List<Unit> units) {
    String text = value.strip();
    if (text.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    Matcher integer = INTEGER.matcher(text);
    String rest = integer.lookingAt() ? text.substring(integer.end()) : text;
    boolean isReal = rest.startsWith(".") || rest.startsWith("e") || rest.startsWith("E");
    if (!isReal) {
      return integer.lookingAt() ? scale(valueOf(integer), rest, units) : Optional.empty();
    }
    Matcher real = REAL.matcher(text);
    return real.lookingAt()
        ? finite(Double.parseDouble(real.group()))
            .flatMap(number -> scale(number, text.substring(real.end()), units))
        : Optional.empty();
  }

  private static BigDecimal valueOf(Matcher integer) {
    String sign = integer.group(1);
    if (integer.group(2) != null) {
      return new BigDecimal(new BigInteger(sign + integer.group(2), 16));
    }
    return new BigDecimal(new BigInteger(integer.group(), integer.group(3) != null ? 8 : 10));
  }

  /**
   * Applies the unit in {@code suffix}. Like PostgreSQL, Patroni first rounds a fraction to a
   * multiple of the next smaller unit.
   */
  private static Optional<Long> scale(BigDecimal number, String suffix, List<Unit> units) {
    if (suffix.isBlank()) {
      return round(number);
    }
    for (int i = 0; i < units.size(); i++) {
      if (units.get(i).name().equals(suffix.strip())) {
        double value = number.doubleValue() * units.get(i).factor();
        if (i + 1 < units.size()) {
          double step = units.get(i + 1).factor();
          value = Math.rint(value / step) * step;
        }
        return finite(value).flatMap(PatroniValues::round);
      }
    }
    return Optional.empty();
  }

  private static Optional<BigDecimal> finite(double value) {
    return Double.isFinite(value) ? Optional.of(new BigDecimal(value)) : Optional.empty();
  }

  private static Optional<Long> round(BigDecimal number) {
    return Optional.of(number.setScale(0, RoundingMode.HALF_EVEN).toBigInteger())
        .filter(whole -> whole.bitLength() < Long.SIZE)
        .map(BigInteger::longValueExact);
  }
}
