package dev.regent.agent.engine.postgres.hba;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.files.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HbaRulesTest {
  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void names() throws IOException {
    file = directory.resolve("pg_hba.conf");
    Files.writeString(directory.resolve("admins"), "# who may\nann, \"Bob B\" # more\n@others\n");
    Files.writeString(directory.resolve("others"), "+staff");
    Files.writeString(directory.resolve("nobody"), "# left\n");
  }

  @Test
  void takesInTheNamesOfFilesBesideTheOneThatNamesThem() throws IOException {
    assertThat(read("host all @admins,eve 10.0.0.0/24 md5 # office\n", 15))
        .isEqualTo("host all ann,\"Bob B\",+staff,eve 10.0.0.0/24 md5\n");
    assertThat(read("host all @nobody 10.0.0.0/24 md5", 15))
        .isEqualTo("host all \"\" 10.0.0.0/24 md5\n");
  }

  @Test
  void leavesAFileThatIsNotThereForPostgresqlToComplainOf() throws IOException {
    assertThat(read("host all @gone 10.0.0.0/24 md5", 15))
        .isEqualTo("host all @\"" + directory.resolve("gone") + "\" 10.0.0.0/24 md5\n");
    assertThat(read("include gone.conf\ninclude_if_exists gone.conf", 16))
        .isEqualTo("include \"" + directory.resolve("gone.conf") + "\"\n");
  }

  @Test
  void takesInIncludedFilesFrom16On() throws IOException {
    Path more = Files.createDirectory(directory.resolve("more"));
    Files.writeString(more.resolve("2.conf"), "host b all all md5");
    Files.writeString(more.resolve("1.conf"), "include ../one.conf");
    Files.writeString(more.resolve("ignored"), "host c all all md5");
    Files.writeString(directory.resolve("one.conf"), "host a all all md5");
    String written = "local all all peer\ninclude_dir more\n";

    assertThat(read(written, 16))
        .isEqualTo("local all all peer\nhost a all all md5\nhost b all all md5\n");
    assertThat(read(written, 15)).isEqualTo(written);
  }

  @Test
  void followsAFileThatIncludesItselfOnlyAsOftenAsPostgresqlDoes() throws IOException {
    assertThat(read("include pg_hba.conf", 16)).isEqualTo("include \"" + file + "\"\n");
  }

  @Test
  void joinsContinuedLinesFrom14On() throws IOException {
    String written = "host \"my db\" all \\\n 10.0.0.0/24 md5\nlocal all all peer";
    assertThat(read(written, 14))
        .isEqualTo("host \"my db\" all  10.0.0.0/24 md5\nlocal all all peer\n");
    assertThat(read(written, 13)).isEqualTo(written + "\n");
    assertThat(HbaRules.read(TestFiles.OWN, file, 14).rules().getLast().line()).isEqualTo(3);
  }

  private String read(String written, int major) throws IOException {
    Files.writeString(file, written);
    return HbaRules.read(TestFiles.OWN, file, major).text();
  }
}
