package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the attributes of any number of files as PostgreSQL's user. Links are followed. */
public record DirectoryEntries(PostgresFiles files) {
  private static final int BATCH = 1000;

  /** Receives one entry, on the caller's thread. */
  public interface Visitor {
    void visit(String name, BasicFileAttributes attributes) throws IOException;
  }

  /** Visits all entries of a directory, in no particular order. */
  public void forEach(Path directory, Visitor visitor) throws IOException {
    List<Path> batch = new ArrayList<>();
    files.forEachEntry(
        directory,
        entry -> {
          batch.add(entry.getFileName());
          if (batch.size() == BATCH) {
            forEach(directory, batch, visitor);
            batch.clear();
          }
        });
    forEach(directory, batch, visitor);
  }

  /** Visits those of the named files below a root that exist. */
  public void forEach(Path root, List<Path> names, Visitor visitor) throws IOException {
    for (var entry : files.asUser(root, at -> attributes(at, names)).entrySet()) {
      visitor.visit(entry.getKey(), entry.getValue());
    }
  }

  private static Map<String, BasicFileAttributes> attributes(Path root, List<Path> names)
      throws IOException {
    Map<String, BasicFileAttributes> found = new HashMap<>();
    for (Path name : names) {
      try {
        found.put(
            name.toString(), Files.readAttributes(root.resolve(name), BasicFileAttributes.class));
      } catch (NoSuchFileException removedMeanwhile) {
        // A running server removes files at any time.
      }
    }
    return found;
  }
}
