package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Sets aside the copy of an online upgrade, instead of deleting it, if the upgrade fails after that
 * copy has served clients (D1). The copy's tablespace and WAL directories get names that no later
 * upgrade uses. They are deleted together with its data directory when the retention period ends.
 */
record KeptVersion(Layout layout, int major) {
  /** Moves the directory and its parts on other volumes. It can be repeated after a crash. */
  void setAside(Path directory) throws IOException {
    String suffix =
        DataDirectory.KEPT_BY_UPGRADE
            + files().changed(directory.resolve("PG_VERSION")).toEpochMilli();
    for (Path link : RelocatedDirectories.linksIn(files(), directory)) {
      setAside(link, suffix);
    }
    files().rename(directory, layout.sibling(suffix));
  }

  private void setAside(Path link, String suffix) throws IOException {
    Path from = RelocatedDirectories.end(files(), link);
    String name = String.valueOf(from.getFileName());
    if (name.endsWith(suffix) || !files().isDirectory(from)) {
      return;
    }
    Path to = Layout.beside(RelocatedDirectories.origin(files(), link), suffix);
    files().makeDirectory(to);
    for (Path entry : new LinkedDirectories(layout).entriesOf(link, Optional.of(major))) {
      new FileTrees(files()).move(entry, to.resolve(entry.getFileName()));
    }
    files().link(link, to);
    // Only a directory that Regent created is deleted, not a location that the operator made.
    if (name.endsWith(".regent_" + Layout.versionSuffix(major)) && files().list(from).isEmpty()) {
      files().delete(from);
    }
  }

  private PostgresFiles files() {
    return layout.files();
  }
}
