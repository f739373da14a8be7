package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.lists.Cursors;
import dev.regent.agent.engine.postgres.upgrade.lists.DiskMultimap;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The files of a data directory, grouped by relation. It also records which relations are
 * hard-linked between the old and the new version's directory, instead of being copied.
 */
final class Relations {
  /** Tables and indexes whose files pg_upgrade links: the users' own, and the large objects. */
  private static final String LINKED =
      "SELECT pg_relation_filepath(oid) FROM pg_class WHERE relkind IN ('r', 'm', 't', 'i')"
          + " AND relpersistence <> 't' AND (oid >= 16384 OR relname IN ('pg_largeobject',"
          + " 'pg_largeobject_loid_pn_index'))";

  private static final String LINK = "link";

  private final DiskMultimap values;

  /**
   * One relation. A file that belongs to no relation counts as a relation of its own.
   *
   * @param link its path in the other version's directory, if it is linked
   * @param sizes the size of each fork and segment, by path
   */
  record Relation(String path, Optional<String> link, Map<String, Long> sizes) {
    boolean hasFork(String suffix) {
      return sizes.containsKey(path + suffix);
    }
  }

  /** Receives a few of the relations at a time. */
  interface Batches {
    void accept(List<Relation> batch) throws IOException;
  }

  Relations(Workspace space, String name) throws IOException {
    this.values = new DiskMultimap(space.server(), space.root().resolve(name + ".list"));
  }

  /** Asks the live server which relations can be linked. */
  static Relations ofLiveServer(Workspace space) throws JobFailed, IOException {
    Relations relations = new Relations(space, "old");
    Databases databases = new Databases(space.server());
    for (String database : databases.names()) {
      try (SqlSession session = databases.open(database)) {
        Cursors.forEachRow(
            session, Sql.of(LINKED), row -> relations.link(row.getFirst(), row.getFirst()));
      }
    }
    return relations;
  }

  void link(String relation, String other) throws IOException {
    values.put(relation, LINK + " " + other);
  }

  void add(String file, BasicFileAttributes attributes) throws IOException {
    values.put(DatabaseFiles.relationOf(file), attributes.size() + " " + file);
  }

  void forEach(Batches consumer) throws JobFailed, IOException {
    values.forEach(
        batch -> consumer.accept(batch.entrySet().stream().map(Relations::parse).toList()));
  }

  private static Relation parse(Map.Entry<String, List<String>> group) {
    Optional<String> link = Optional.empty();
    Map<String, Long> sizes = new TreeMap<>();
    for (String value : group.getValue()) {
      String[] words = value.split(" ", 2);
      if (words[0].equals(LINK)) {
        link = Optional.of(words[1]);
      } else {
        sizes.put(words[1], Long.valueOf(words[0]));
      }
    }
    return new Relation(group.getKey(), link, sizes);
  }

  /**
   * Hard-links this node's own relation files into the target, under the paths that they have in
   * the new version. The {@link Manifest} that comes with the upgraded catalogs lists the old and
   * the new path of each relation. Every fork and segment that this node has of these relations is
   * linked.
   */
  static void linkOwnFiles(Workspace space, int from, Path target) throws JobFailed, IOException {
    PostgresFiles files = space.server().files();
    Path data = space.server().layout().data();
    Relations own = new Relations(space, "own");
    Manifest.read(files, space.bundle(), own::link);
    DatabaseFiles.read(files, data, from, own::add);
    own.forEach(batch -> new FileTrees(files).hardLink(data, target, oldNames(batch)));
  }

  private static Map<String, String> oldNames(List<Relation> batch) throws IOException {
    Map<String, String> byNewName = new TreeMap<>();
    for (Relation old : batch.stream().filter(one -> one.link().isPresent()).toList()) {
      if (!old.hasFork("")) {
        throw new IOException(
            "the relation file %s is missing on this node; reinitialize it".formatted(old.path()));
      }
      for (String file : old.sizes().keySet()) {
        byNewName.put(old.link().orElseThrow() + file.substring(old.path().length()), file);
      }
    }
    return byNewName;
  }
}
