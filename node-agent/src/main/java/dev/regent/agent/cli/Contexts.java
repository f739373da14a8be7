package dev.regent.agent.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The cells that a person looks after, by the names that {@code --cell} takes. */
final class Contexts {
  static final String FILE = "cells.conf";
  private static final List<String> KEYS = List.of("url", "config", "token-file");

  private Contexts() {}

  /** How one cell is reached: by {@code url} or by {@code config}. */
  record Context(Optional<String> url, Optional<Path> config, Optional<Path> tokenFile) {}

  /**
   * All of them; at least one.
   *
   * @throws ConfigException with file, line and what was expected
   */
  static SortedMap<String, Context> read(Terminal terminal) {
    Path file = terminal.personal(FILE);
    requireSmall(file);
    Config all = ConfigFactory.parseFile(file.toFile()).resolve();
    SortedMap<String, Context> cells = new TreeMap<>();
    for (String name : all.root().keySet()) {
      cells.put(name, context(file, name, all.getConfig(ConfigUtil.joinPath(name))));
    }
    if (cells.isEmpty()) {
      throw new ConfigException.Generic(
          file + " names no cell; write one as: shop { url = \"10.0.0.1:7480,10.0.0.2:7480\" }");
    }
    return cells;
  }

  private static void requireSmall(Path file) {
    try {
      if (Files.exists(file)) {
        var _ = InputFile.bytes(file);
      }
    } catch (IOException unusable) {
      throw new ConfigException.Generic(Failure.describe(unusable), unusable);
    }
  }

  private static Context context(Path file, String name, Config cell) {
    if (!KEYS.containsAll(cell.root().keySet()) || cell.hasPath("url") == cell.hasPath("config")) {
      throw new ConfigException.BadValue(
          cell.origin(),
          name,
          "expected url, or config and perhaps token-file; got " + cell.root().keySet());
    }
    return new Context(
        text(cell, "url"),
        text(cell, "config").map(file::resolveSibling),
        text(cell, "token-file").map(file::resolveSibling));
  }

  private static Optional<String> text(Config cell, String key) {
    return cell.hasPath(key) ? Optional.of(cell.getString(key)) : Optional.empty();
  }
}
