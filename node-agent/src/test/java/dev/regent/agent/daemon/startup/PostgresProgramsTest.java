package dev.regent.agent.daemon.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostgresProgramsTest {
  @TempDir private Path installed;

  @Test
  void theNewestSupportedServerIsChosen() throws IOException {
    install("99", "postgres");
    assertThat(PostgresPrograms.newestIn(installed)).contains(installed.resolve("99/bin"));

    install("15", "postgres");
    install("16", "postgres");
    install("17", "psql");

    assertThat(PostgresPrograms.newestIn(installed)).contains(installed.resolve("16/bin"));
  }

  private void install(String version, String program) throws IOException {
    Path bin = Files.createDirectories(installed.resolve(version, "bin"));
    assertThat(Files.createFile(bin.resolve(program)).toFile().setExecutable(true)).isTrue();
  }
}
