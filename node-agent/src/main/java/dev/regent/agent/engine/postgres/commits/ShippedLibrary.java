package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The commit library for one major version. An installed package has it as a file, and a build from
 * a source checkout has it in a jar.
 */
record ShippedLibrary(int major) {
  static final String FILE = "regent_commit.so";

  /** Returns the package's file, which is beside Regent's jars. */
  Optional<Path> file() {
    String jar = getClass().getProtectionDomain().getCodeSource().getLocation().toString();
    return Optional.of(Path.of(URI.create(jar)).resolveSibling(name())).filter(Files::exists);
  }

  byte[] content() throws IOException {
    Optional<Path> file = file();
    try (InputStream source =
        file.isPresent()
            ? Files.newInputStream(file.get())
            : getClass().getResourceAsStream("/" + name())) {
      if (source == null) {
        throw new IOException("this build of Regent has none for PostgreSQL " + major);
      }
      return source.readNBytes(PostgresFiles.MOST_BYTES);
    }
  }

  private String name() {
    return "commit-library/%d/%s".formatted(major, FILE);
  }
}
