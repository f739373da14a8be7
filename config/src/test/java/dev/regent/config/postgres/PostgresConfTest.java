package dev.regent.config.postgres;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.regent.config.postgres.PostgresConf.Setting;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PostgresConfTest {
  static Stream<Arguments> acceptedLines() {
    return Stream.of(
        arguments("x.y = 8MB", "8MB"),
        arguments("x.y 8MB# comment", "8MB"),
        arguments("\tx.y'a # b'  # M\u00fcnchen\r", "a # b"),
        arguments("x.y = 'it''s \\'so\\''", "it's 'so'"),
        arguments("x.y = 'a\\\\b\\tc\\q'", "a\\b\tcq"),
        arguments("x.y = '\\1014\\303\\274'", "A4\u00fc"),
        arguments("x.y = ''", ""),
        arguments("x.y = Europe/Berlin", "Europe/Berlin"),
        arguments("x.y = a.b.c", "a.b.c"),
        arguments("x.y=-.5e+3", "-.5e+3"),
        arguments("x.y = 0x1F", "0x1F"));
  }

  @ParameterizedTest
  @MethodSource("acceptedLines")
  void readsALineAsPostgresDoes(String line, String value) throws FileSyntaxException {
    assertThat(PostgresConf.parse(("# first\n\n" + line).getBytes(ISO_8859_1)))
        .containsExactly(new Setting(3, "x.y", value));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x.y",
        "x.y =",
        "x.y == 1",
        "x.y = a, b",
        "x.y = a.b",
        "x.y = 1.5GB",
        "x.y = /tmp",
        "x.y = \"a\"",
        "x.y = 'a' 'b'",
        "x.y = 'a\\'",
        "x.y.z = 1",
        "= 1"
      })
  void refusesWhatPostgresRefuses(String line) {
    assertThatThrownBy(() -> PostgresConf.parse(("a = 1\n" + line).getBytes(UTF_8)))
        .hasMessageStartingWith("line 2: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a = 'M\u00fcnchen'", "a = M\u00fcnchen", "a = '\\374'", "a = 'x\\0y'"})
  void refusesAValueThatTextCannotCarry(String line) {
    assertThatThrownBy(() -> PostgresConf.parse(line.getBytes(ISO_8859_1)))
        .hasMessageContaining("line 1: text outside a comment is not valid UTF-8");
  }

  @Test
  void unquotesOnlyOneWholeString() throws FileSyntaxException {
    assertThat(PostgresConf.unquote("'a\\\\b''\u00fc'")).contains("a\\b'\u00fc");
    assertThat(PostgresConf.unquote("'/opt/my tool' '%p'")).isEmpty();
    assertThat(PostgresConf.unquote("on")).isEmpty();
  }

  @Test
  void readsBackEveryValueThatItWrites() throws FileSyntaxException {
    Random random = new Random(32);
    String alphabet = "a1.x-'\\#= \t\r\n\"\u00fc\u001b";
    for (int i = 0; i < 5000; i++) {
      StringBuilder value = new StringBuilder();
      random
          .ints(random.nextInt(6), 0, alphabet.length())
          .forEach(at -> value.append(alphabet.charAt(at)));
      String line = "a = " + PostgresConf.literal(value.toString());

      assertThat(PostgresConf.parse(line.getBytes(UTF_8)))
          .containsExactly(new Setting(1, "a", value.toString()));
    }
  }
}
