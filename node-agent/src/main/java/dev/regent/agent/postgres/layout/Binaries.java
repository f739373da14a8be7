package dev.regent.agent.postgres.layout;

import dev.regent.agent.os.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The directory of the server's binaries. An upgrade changes it while the daemon runs. Thread-safe.
 */
public final class Binaries {
  private final Optional<String> configured;
  private volatile Path directory;

  /** Uses a directory that was chosen under this value of {@code bin-directory}. */
  public Binaries(Path directory, Optional<String> configured) {
    this.directory = directory;
    this.configured = configured;
  }

  /** Uses the configured directory. */
  public Binaries(Path directory) {
    this(directory, Optional.of(directory.toString()));
  }

  public Path directory() {
    return directory;
  }

  /** Uses the binaries of a new major version from now on, also after a restart of the daemon. */
  public void upgradeTo(Layout layout, int major, Path next) throws IOException {
    layout
        .files()
        .write(note(layout.data()), "%d\n%s\n%s\n".formatted(major, next, configured.orElse("")));
    directory = next;
  }

  /**
   * Returns the directory that the last upgrade chose. The choice ends when the operator changes
   * {@code bin-directory}, or puts a data directory of another version in place.
   */
  public static Optional<Path> upgraded(PostgresFiles files, Path data, Optional<String> configured)
      throws IOException {
    if (!files.isRegularFile(note(data))) {
      return Optional.empty();
    }
    List<String> lines = files.read(note(data)).orElse("").lines().toList();
    boolean holds =
        lines.size() == 3
            && lines.get(1).matches("/\\P{Cc}+")
            && lines.get(2).equals(configured.orElse(""))
            && Versions.in(files, data).stream()
                .allMatch(major -> lines.get(0).equals(major.toString()));
    return holds ? Optional.of(Path.of(lines.get(1))) : Optional.empty();
  }

  private static Path note(Path data) {
    return Layout.beside(data, "binaries");
  }
}
