package dev.regent.agent.service.health.pages;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.service.health.core.PageRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores what this node knows about damaged pages, a {@link PageRecord}, in a file. The file is
 * next to the data directory and not in it, so that a base backup or a rewind does not copy it to
 * another node.
 */
record PageRecordFile(Layout layout) {
  private static final Logger LOG = LoggerFactory.getLogger(PageRecordFile.class);

  private Path file() {
    return layout.pageRecord();
  }

  /**
   * Returns whether the file exists. Regent deletes it when it overwrites the data directory in
   * place.
   */
  boolean exists() throws IOException {
    return layout.files().exists(file());
  }

  /**
   * Returns the data directory's inode number as its identity. A new directory cannot reuse the
   * number, because it is created while the old one still exists. A directory that is overwritten
   * in place, such as a mount point, keeps its number.
   */
  String currentDirectory() throws IOException {
    return Long.toString(layout.files().inode(layout.data()));
  }

  Optional<PageRecord> read() {
    try {
      Map<String, String> values = ConfigFiles.written(layout.files(), file());
      return Optional.ofNullable(values.get("directory"))
          .map(directory ->
              new PageRecord(
                  directory,
                  Instant.parse(values.getOrDefault("due", "")),
                  Instant.parse(values.getOrDefault("failure", "")),
                  Optional.ofNullable(values.get("damage")),
                  Optional.ofNullable(values.get("clean")).map(Instant::parse)));
    } catch (IOException | DateTimeException unreadable) {
      LOG.warn("Ignoring {}, which cannot be read: {}", file(), unreadable.getMessage());
      return Optional.empty();
    }
  }

  void write(PageRecord pages) throws IOException {
    layout
        .files()
        .write(
            file(),
            line("directory", pages.directory())
                + line("due", pages.dueAt())
                + line("failure", pages.lastFailure())
                + pages.damage().map(text -> line("damage", text)).orElse("")
                + pages.clean().map(at -> line("clean", at)).orElse(""));
  }

  private static String line(String name, Object value) {
    return name + " = " + Quote.setting(value.toString()) + "\n";
  }
}
