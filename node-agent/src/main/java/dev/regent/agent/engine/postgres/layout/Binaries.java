package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;

/**
 * The directory of the server's binaries. It normally comes from the setting {@code bin-directory}.
 * An upgrade changes it while the daemon runs, and records the new directory in a file beside the
 * data directory, for later daemons. This class is thread-safe.
 */
public final class Binaries {
  /**
   * Marks a recorded directory that is kept only because older backups need its binaries. It is
   * written in the line that otherwise holds the value of {@code bin-directory} (see {@link
   * #entries}). It equals no real value of that setting, so a daemon never starts with those
   * binaries.
   */
  private static final String SUPERSEDED = "superseded";

  private final Optional<String> configured;
  private volatile Path directory;

  /**
   * Uses a directory that was chosen while {@code bin-directory} had the value {@code configured}.
   */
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

  /** Returns the value of {@code bin-directory}, which an upgrade may have superseded. */
  public Optional<Path> configured() {
    return configured.map(Path::of);
  }

  /** Uses the binaries of a new major version from now on, also after a restart of the daemon. */
  public void upgradeTo(Layout layout, int major, Path next) throws IOException {
    remember(layout, List.of(Map.entry(major, next)));
    use(next);
  }

  /**
   * Records the binaries of several major versions. A later daemon uses those that match the data
   * directory's version, or the last ones in the list if there is no data directory.
   */
  public void remember(Layout layout, List<Map.Entry<Integer, Path>> versions) throws IOException {
    Set<Path> earlier = new LinkedHashSet<>(remembered(layout));
    earlier.add(directory);
    versions.forEach(one -> earlier.remove(one.getValue()));
    StringBuilder text = new StringBuilder();
    earlier.forEach(one -> text.append("0\n%s\n%s\n".formatted(one, SUPERSEDED)));
    versions.forEach(one ->
        text.append("%s\n%s\n%s\n".formatted(one.getKey(), one.getValue(), configured.orElse(""))));
    layout.files().writeIfDifferent(note(layout.data()), text.toString());
  }

  /**
   * Returns the directories from before and after each upgrade, which older backups may still need.
   */
  public static List<Path> remembered(Layout layout) throws IOException {
    return entries(layout.files(), layout.data()).stream().map(one -> Path.of(one.get(1))).toList();
  }

  /** Uses these binaries until the daemon ends. */
  public void use(Path next) {
    directory = next;
  }

  /**
   * Returns the directory that the last upgrade chose. That choice stops applying when the operator
   * changes {@code bin-directory}, or puts a data directory of another version in place.
   */
  public static Optional<Path> upgraded(PostgresFiles files, Path data, Optional<String> configured)
      throws IOException {
    Optional<String> version = Versions.in(files, data).map(Object::toString);

    return entries(files, data).stream()
        .filter(entry ->
            entry.get(2).equals(configured.orElse(""))
                && version.stream().allMatch(entry.get(0)::equals))
        .map(entry -> Path.of(entry.get(1)))
        .reduce((_, later) -> later);
  }

  /**
   * Reads the recorded entries. Each has three lines: a major version, its directory, and the value
   * of {@code bin-directory} when it was recorded.
   */
  private static List<List<String>> entries(PostgresFiles files, Path data) throws IOException {
    String text = files.isRegularFile(note(data)) ? files.read(note(data)).orElse("") : "";
    return text.lines()
        .gather(Gatherers.windowFixed(3))
        .filter(entry -> entry.size() == 3 && entry.get(1).matches("/\\P{Cc}+"))
        .toList();
  }

  private static Path note(Path data) {
    return Layout.beside(data, "binaries");
  }
}
