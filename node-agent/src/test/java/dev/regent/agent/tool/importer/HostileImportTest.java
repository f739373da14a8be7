package dev.regent.agent.tool.importer;

import static dev.regent.agent.tool.importer.ImportedCluster.member;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a file holds, it stays text, its secrets stay hidden, and the answer is quick. */
class HostileImportTest {
  private static final String SECRET = "hunter2";
  private static final List<String> TEXT =
      List.of(
          "'", "'", "\"", "\"\"\"", "\\", "#", "//", "${HOME}", "${?x}", "%s", "{", "}", "]", ",",
          " = ", "../", "\t", "\u2028", "é", "😀", "include", "cell");
  private static final List<String> NOT_TEXT = List.of("\n", "\r", "\0", "\u001b", "\ud800");

  @TempDir Path directory;

  @Test
  void hostileNamesAndValuesStayTextOrAreRefused() throws Exception {
    Random random = new Random(32);
    for (int round = 0; round < 150; round++) {
      String name = "a" + draw(random, TEXT) + draw(random, NOT_TEXT);
      String damage = round % 3 == 0 ? NOT_TEXT.get(random.nextInt(NOT_TEXT.size())) : "";
      String value = draw(random, TEXT) + SECRET + damage + draw(random, TEXT);
      String yaml =
          member(
              "name: %s\nscope: %<s\n%<s: 1".formatted(escaped(name)),
              "",
              "parameters: {x: %s, %s: 1}".formatted(escaped(value), escaped(name + "=")));
      if (damage.isEmpty()) {
        ImportedCluster cluster = ImportedCluster.of(directory, yaml);
        assertThat(cluster.settings()).as(yaml).isEqualTo(Map.of("x", value));
        assertThat(cluster.nodeFile()).hasFileName(cluster.loaded().local().self() + ".conf");
        assertThat(cluster.fates().toString()).doesNotContain(SECRET).matches("[ -~]*");
      } else {
        assertThatThrownBy(() -> ImportedCluster.of(directory, yaml))
            .as(yaml)
            .isInstanceOf(Unreadable.class)
            .hasMessageContaining("settings.x")
            .hasMessageNotContaining(SECRET);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "password: *hunter2",
        "password: !hunter2",
        "password: !!hunter2 x",
        "password: !!int hunter2",
        "password: @hunter2",
        "password: \"\\Uhunter22\"",
        "password: \"\\UFFFFFFFFhunter2\"",
        "password: hunter2: x",
        "password: hunter2\u0001",
        "postgresql: {connect_address: 'me:hunter2@db:5432'}",
        "scope: [hunter2"
      })
  void anErrorShowsNoSecret(String line) {
    assertThatThrownBy(() -> ImportedCluster.of(directory, member(line, "", "")))
        .isInstanceOf(Unreadable.class)
        .hasMessageNotContaining("hunt");
  }

  @Test
  void aPasswordThatTurnedIntoAKeyIsNotReported() throws Exception {
    String yaml = member("etcd3: {password: ab,hunter2, password:hunter2, x!hunter2: 1}", "", "");
    assertThat(ImportedCluster.of(directory, yaml).fates().toString())
        .contains("etcd3.password")
        .doesNotContain(SECRET);
  }

  @Test
  void aFileWithSettingsIsPrivate() throws Exception {
    String yaml = member("", "", "parameters: {archive_command: KEY=hunter2 push}");
    assertThat(Files.getPosixFilePermissions(ImportedCluster.of(directory, yaml).nodeFile()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void otherEncodingsAreAllowedInCommentsOnly() throws Exception {
    byte[] gbk = member("# 主库配置 聟 x: [", "", "").getBytes(Charset.forName("GBK"));
    assertThat(ImportedCluster.of(directory, gbk).postgres().dataDirectory()).isEqualTo("/data");
    byte[] comment = member("# café", "", "").getBytes(ISO_8859_1);
    assertThat(ImportedCluster.of(directory, comment).settings()).isEmpty();
    byte[] value = member("", "", "parameters: {x: café}").getBytes(ISO_8859_1);
    assertThatThrownBy(() -> ImportedCluster.of(directory, value))
        .hasMessageContaining("the parameter x is not valid UTF-8");
  }

  @Test
  void aCommentFullOfEmojiIsRead() throws Exception {
    String yaml = member("# " + "x😀".repeat(3_000), "", "");
    assertThat(ImportedCluster.of(directory, yaml).postgres().dataDirectory()).isEqualTo("/data");
  }

  static Stream<Arguments> excessiveFiles() {
    String laughs =
        IntStream.range(0, 20)
            .mapToObj(n -> "k%d: &k%<d {a: *k%d, b: *k%<d}".formatted(n + 1, n))
            .collect(Collectors.joining("\n", "k0: &k0 {x: 1}\n", ""));
    return Stream.of(
        Arguments.of("loop", "a: &a {b: *a}"),
        Arguments.of("loop", "a: &a {<<: *a}"),
        Arguments.of("20000 values", laughs),
        Arguments.of("4 MB", "a: &a " + "x".repeat(10_000) + "\nb: [" + "*a,".repeat(500) + "]"),
        Arguments.of("32 levels", "a: " + "[".repeat(5_000)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("excessiveFiles")
  void anExcessiveFileIsRefusedWithTheLimit(String limit, String yaml) {
    assertThatThrownBy(() -> ImportedCluster.of(directory, yaml))
        .isInstanceOf(Unreadable.class)
        .hasMessageContaining(limit);
  }

  @Test
  void aHugeFileIsNotRead() throws Exception {
    Path file = directory.resolve("huge.yml");
    try (RandomAccessFile huge = new RandomAccessFile(file.toFile(), "rw")) {
      huge.setLength(100 << 20);
    }
    assertThatThrownBy(() -> PatroniImport.of(List.of(file), List.of()))
        .hasMessageContaining("limit of 1 MB");
  }

  @Test
  void aWitnessNameIsNoPath() throws Exception {
    Path file = Files.writeString(directory.resolve("a.yml"), member("", "", ""));
    assertThatThrownBy(() -> PatroniImport.of(List.of(file), List.of("../w=10.0.0.9")))
        .hasMessageStartingWith("--witness needs");
  }

  private static String draw(Random random, List<String> pieces) {
    return Stream.generate(() -> pieces.get(random.nextInt(pieces.size())))
        .limit(random.nextInt(4))
        .collect(Collectors.joining());
  }

  /** Returns a YAML string in which every character is an escape. */
  private static String escaped(String text) {
    return text.codePoints()
        .mapToObj("\\U%08x"::formatted)
        .collect(Collectors.joining("", "\"", "\""));
  }
}
