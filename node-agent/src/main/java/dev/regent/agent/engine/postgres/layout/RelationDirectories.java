package dev.regent.agent.engine.postgres.layout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the directories in which a server keeps its tables and indexes. */
public final class RelationDirectories {
  private RelationDirectories() {}

  /**
   * Returns the directory {@code base}, and this major version's subdirectory in each other
   * tablespace.
   */
  public static List<Path> tablespaces(Layout layout) throws IOException {
    List<Path> found = new ArrayList<>(List.of(layout.data().resolve("base")));
    for (Path link : layout.files().list(layout.data().resolve("pg_tblspc"))) {
      found.addAll(
          new LinkedDirectories(layout)
              .entriesOf(link, Versions.in(layout.files(), layout.data())));
    }
    return found;
  }
}
