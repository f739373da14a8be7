package dev.regent.agent.daemon.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PostgresProgramsTest {
  @TempDir Path root;

  @BeforeEach
  void letTheServersUserIn() throws IOException {
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"usr/lib/postgresql/", "usr/pgsql-"})
  void theNewestSupportedPackageIsChosen(String prefix) throws IOException {
    Path future = install(prefix + "99", "postgres", "");
    assertThat(new InstalledServers(root).newest()).contains(future);

    install(prefix + "15", "postgres", "");
    Path newest = install(prefix + "16", "postgres", "");
    install(prefix + "17", "psql", "");

    assertThat(new InstalledServers(root).newest()).contains(newest);
  }

  @ParameterizedTest
  @ValueSource(strings = {"usr", "usr/local", "usr/local/pgsql", "opt/pg16", "opt/postgresql/16.4"})
  void anotherBuildIsFoundButDoesNotDisplaceAPackage(String prefix) throws IOException {
    install("opt/pgsql-old", "postgres", "postgres (PostgreSQL) 14.2");
    Path build = install(prefix, "postgres", "postgres (PostgreSQL) 16.4");
    assertThat(new InstalledServers(root).newest()).contains(build);

    Path packaged = install("usr/pgsql-15", "postgres", "");
    assertThat(new InstalledServers(root).newest()).contains(packaged);
  }

  @Test
  void aSetprivWithoutTheParentDeathSignalIsRefused() throws IOException {
    Path old = install("usr", "setpriv", " --reuid <uid>").resolve("setpriv");

    assertThatThrownBy(() -> PostgresPrograms.requireParentDeathSignal(old.toString()))
        .hasMessageContaining("util-linux 2.33");
    assertThatCode(() -> PostgresPrograms.requireParentDeathSignal("setpriv"))
        .doesNotThrowAnyException();
  }

  private Path install(String prefix, String program, String output) throws IOException {
    Path bin = Files.createDirectories(root.resolve(prefix).resolve("bin"));
    Files.writeString(bin.resolve(program), "#!/bin/sh\necho '%s'\n".formatted(output));
    assertThat(bin.resolve(program).toFile().setExecutable(true, false)).isTrue();
    return bin;
  }
}
