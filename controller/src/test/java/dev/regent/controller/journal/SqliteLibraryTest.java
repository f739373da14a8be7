package dev.regent.controller.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.local.JournalSettings;
import dev.regent.controller.os.ChildJvm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteLibraryTest {
  @TempDir private Path root;

  /** Uses a separate process, because a JVM loads a native library only once. */
  @Test
  void aJournalNeedsNoTemporaryDirectory() throws Exception {
    Path journal = root.resolve("state/journal.sqlite");
    for (int start = 0; start < 2; start++) {
      assertThat(open(journal)).contains("opened " + journal);
    }
    assertThat(root.resolve("state/libsqlitejdbc.so")).isRegularFile();
  }

  private String open(Path journal) throws Exception {
    Process process =
        new ProcessBuilder(
                List.of(
                    ChildJvm.program("java"),
                    "-Djava.io.tmpdir=" + root.resolve("nothing"),
                    "--enable-native-access=ALL-UNNAMED",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Opening.class.getName(),
                    journal.toString()))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    assertThat(Files.exists(root.resolve("nothing"))).isFalse();
    return output;
  }

  /** Opens the journal that its argument names. */
  static final class Opening {
    private Opening() {}

    public static void main(String[] arguments) {
      try (Journal journal = Journal.open(new JournalSettings.Sqlite(arguments[0]))) {
        System.out.println("opened " + journal.diagnosis().replace("journal ", ""));
      }
    }
  }
}
