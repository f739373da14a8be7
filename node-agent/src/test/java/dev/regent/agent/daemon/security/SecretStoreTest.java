package dev.regent.agent.daemon.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.config.settings.local.PgBouncer;
import dev.regent.config.settings.local.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretStoreTest {
  @Test
  void aMissingPasswordForPgBouncerIsOnlyAProblem(@TempDir Path directory) throws IOException {
    String file = directory.resolve("pgbouncer.password").toString();
    SecretFiles files = new SecretFiles(directory.toString(), file, file, file, file);
    List<PgBouncer> all = List.of(PgBouncer.parse("127.0.0.1:6432").orElseThrow());

    PgBouncerAccess without = SecretStore.pgbouncer(all, files);

    assertThat(without.all()).isEmpty();
    assertThat(without.problem().orElseThrow()).contains(file, "restart the daemon");

    Files.writeString(Path.of(file), "word\n");

    assertThat(SecretStore.pgbouncer(all, files)).isEqualTo(new PgBouncerAccess(all, "word"));
  }
}
