package dev.regent.config.trust;

import dev.regent.config.settings.local.LocalSettings;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the file in which a node keeps its {@link TrustList}. The file holds no secret. */
public final class TrustFile {
  public static final String NAME = "trust-list";

  private TrustFile() {}

  /** Returns the path of a node's own list. */
  public static Path of(LocalSettings local) {
    return Path.of(local.stateDirectory(), NAME);
  }

  /**
   * Returns the trust list in the state directory, or else the one beside the configuration file,
   * which is where an administrator's machine keeps its copy.
   */
  public static Optional<Path> find(LocalSettings local, Path configuration) {
    return Stream.of(
            new File(local.stateDirectory(), NAME), configuration.resolveSibling(NAME).toFile())
        .filter(File::exists)
        .findFirst()
        .map(File::toPath);
  }

  /** Returns the list in the file, or an empty list if there is no such file. */
  public static TrustList read(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file)) {
      return TrustList.parse(
              new String(input.readNBytes(2 * TrustList.MAX_CHARACTERS), StandardCharsets.UTF_8))
          .orElseThrow(() -> new IOException(file + " is damaged; copy it from a data node"));
    } catch (NoSuchFileException none) {
      return TrustList.EMPTY;
    }
  }
}
