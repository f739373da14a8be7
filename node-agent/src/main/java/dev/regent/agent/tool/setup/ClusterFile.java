package dev.regent.agent.tool.setup;

import com.typesafe.config.ConfigUtil;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.files.AtomicFile;
import dev.regent.files.Durability;
import dev.regent.protocol.DatabaseName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configuration file that all nodes of a cluster share.
 *
 * @param place its path, beside the node's own file
 */
record ClusterFile(Path place, String text) {
  private static final String LIST = "\\s*=\\s*\\[";
  private static final Pattern NODES = Pattern.compile("\\bnodes" + LIST);
  private static final Pattern KEYS = Pattern.compile("\\bkeys\\s*(=\\s*)?\\{");
  private static final Pattern DATA_NODES = Pattern.compile("\\bdata-nodes" + LIST);
  private static final Pattern VOTERS = Pattern.compile("\\bvoters" + LIST);

  /** Reads the shared file that belongs to a node's own file. */
  static ClusterFile beside(Path node) throws IOException {
    Path place = SharedFileName.beside(node).in(node);
    return new ClusterFile(place, Files.readString(place));
  }

  /**
   * Returns this file with lines for a new machine. Returns nothing if the lines cannot be
   * inserted, or if the result is not a valid configuration with that machine.
   */
  Optional<ClusterFile> with(ClusterMachine machine, DatabaseName database, Path node)
      throws IOException {
    String name = ConfigUtil.quoteString(machine.name().name());
    String asNode =
        "{ name = %s, role = %s, host = %s }"
            .formatted(
                name,
                machine.role().name().toLowerCase(Locale.ROOT),
                ConfigUtil.quoteString(machine.host()));
    String key = "%s = \"%s\"".formatted(name, machine.key().hex());
    boolean isWitness = machine.role() == NodeRole.WITNESS;
    Optional<ClusterFile> grown =
        insert(0, NODES, "\n    " + asNode)
            .flatMap(file -> file.insert(0, KEYS, "\n    " + key))
            .flatMap(file ->
                file.insert(
                    file.start(database),
                    isWitness ? VOTERS : DATA_NODES,
                    isWitness ? name + ", " : "\n        { node = %s }".formatted(name)));
    return grown.isPresent() && grown.get().has(machine, database, node) ? grown : Optional.empty();
  }

  private Optional<ClusterFile> insert(int from, Pattern opening, String more) {
    Matcher found = opening.matcher(text);
    return found.find(from)
        ? Optional.of(
            new ClusterFile(
                place, text.substring(0, found.end()) + more + text.substring(found.end())))
        : Optional.empty();
  }

  private int start(DatabaseName database) {
    Matcher name = Pattern.compile("name\\s*=\\s*\"?" + database.name() + "\\b").matcher(text);
    return name.find() ? name.start() : 0;
  }

  /** Returns whether this text is valid, includes the new machine, and keeps all earlier nodes. */
  private boolean has(ClusterMachine machine, DatabaseName database, Path node) throws IOException {
    return load(Files.readString(node), SharedFileName.beside(node), text)
            instanceof LoadResult.Loaded(ClusterSettings cluster, var _, var _, var _)
        && ConfigLoader.load(node)
            instanceof LoadResult.Loaded(ClusterSettings before, var _, var _, var _)
        && cluster.nodes().containsAll(before.nodes())
        && cluster.node(machine.name()).isPresent()
        && cluster.security().flatMap(it -> it.key(machine.name())).isPresent()
        && cluster.database(database).filter(it -> it.nodes().contains(machine.name())).isPresent();
  }

  /**
   * Loads the configuration as a node would if these texts were its own file and the shared file.
   */
  static LoadResult load(String node, SharedFileName name, String cluster) throws IOException {
    Path aside = Files.createTempDirectory("regent-cell");
    Path own = aside.resolve("node.conf");
    Path shared = name.in(own);
    try {
      Files.writeString(own, node);
      Files.writeString(shared, cluster);
      return ConfigLoader.load(own);
    } finally {
      Files.deleteIfExists(own);
      Files.deleteIfExists(shared);
      Files.delete(aside);
    }
  }

  /** Replaces the file durably, and keeps its owner, group and mode. */
  void write() throws IOException {
    AtomicFile.like(place, place).write(text, Durability.DURABLE);
  }
}
