package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.SettingsFiles;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.FileReads;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries a node's own files through a rewind or a base backup, which would replace them with the
 * source's. These are certificates, keys, Kerberos keytabs and symbolic links.
 *
 * <p>They are saved beside the data directory, and stay there until a rewind or a base backup has
 * ended with them in place. An interrupted rewind therefore loses none of them.
 */
public record NodeFiles(DataDirectory directory) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeFiles.class);

  private static final String SAVED = "node_files";
  private static final int MAX_DEPTH = 8;
  private static final Pattern CREDENTIAL = Pattern.compile(".*\\.(crt|key|pem|crl|keytab)");
  private static final Pattern CONFIGURATION = Pattern.compile(".*\\.conf(\\.regent_good)?");

  private static final Pattern TRANSIENT =
      Pattern.compile(
          "PG_VERSION|postmaster\\..*|current_logfiles|(backup_label|tablespace_map).*|promote.*"
              + "|backup_manifest|(pg_)?log/.*|.*\\.(log|csv|tmp)(\\.\\w+)?");

  /**
   * The entries of the data directory that hold the database, and standby.signal, which Regent
   * creates as a symbolic link.
   */
  private static final Pattern DATABASE =
      Pattern.compile("base|global|pg_(?!log$)[a-z_]+|standby\\.signal");

  /**
   * Matches a file name that is safe to accept from another node, because it cannot refer to
   * anything outside its directory.
   */
  private static final Pattern PLAIN_NAME = Pattern.compile("(?!\\.\\.?$|lost\\+found$)[^/]+");

  private static final int MOST_FETCHED_BYTES = 1 << 20;

  private static final String LIST =
      "SELECT name, isdir FROM pg_ls_dir(?) name, pg_stat_file(? || name, true)"
          + " WHERE isdir OR size <= ?";

  private static final Set<String> CREDENTIAL_SETTINGS =
      Set.of(
          "ssl_cert_file",
          "ssl_key_file",
          "ssl_ca_file",
          "ssl_crl_file",
          "ssl_dh_params_file",
          "krb_server_keyfile");

  /** Saves the files, unless an unfinished rewind may have changed them since they were saved. */
  void save() throws IOException {
    save(false);
  }

  /**
   * Does the same as {@link #save()}, and also saves the configuration files. This is for restoring
   * a backup over the data directory, because the backup's configuration files are outdated.
   */
  void saveWithConfiguration() throws IOException {
    save(true);
  }

  private void save(boolean withConfiguration) throws IOException {
    if (directory.isAbsent() || (!directory.isWhole() && files().isDirectory(saved()))) {
      return;
    }
    Path data = directory.layout().data();
    Path draft = directory.layout().sibling(SAVED + "_new");
    files().deleteTree(draft);
    files().makeDirectory(draft);
    List<Path> named = namedBySettings();
    walk(
        data,
        file -> {
          if (isOwn(file, named) || (withConfiguration && isReadableConfiguration(file))) {
            transfer(file, draft.resolve(data.relativize(file)));
          }
        });
    discard();
    files().rename(draft, saved());
  }

  /**
   * Saves the primary's small non-database files for a node that has none of its own. pg_basebackup
   * would copy them, but a restored backup has outdated versions, such as an earlier pg_hba.conf.
   */
  void saveFrom(SqlSession primary) throws JobFailed, IOException {
    Path draft = directory.layout().sibling(SAVED + "_new");
    files().deleteTree(draft);
    files().makeDirectory(draft);
    fetch(primary, "", draft, MAX_DEPTH);
    discard();
    files().rename(draft, saved());
  }

  private void fetch(SqlSession primary, String prefix, Path target, int depth)
      throws JobFailed, IOException {
    for (List<String> entry : primary.rows(LIST, "./" + prefix, prefix, MOST_FETCHED_BYTES)) {
      String name = prefix + entry.getFirst();
      boolean isDirectory = entry.getLast().equals("t");
      if (!PLAIN_NAME.matcher(entry.getFirst()).matches()
          || DATABASE.matcher(name).matches()
          || TRANSIENT.matcher(isDirectory ? name + "/" : name).matches()) {
        continue;
      }
      if (!isDirectory) {
        String hex = primary.value("SELECT encode(pg_read_binary_file(?), 'hex')", name);
        files().makeParents(target.resolve(name));
        files().write(target.resolve(name), HexFormat.of().parseHex(hex));
      } else if (depth > 0) {
        fetch(primary, name + "/", target, depth - 1);
      }
    }
  }

  /**
   * Replaces the configuration files in {@code target} with the current ones, and copies the node's
   * own files there. Does nothing if the data directory is absent or incomplete.
   */
  public void copyWithConfiguration(Path target) throws IOException {
    if (directory.isAbsent() || !directory.isWhole()) {
      return;
    }
    Path data = directory.layout().data();
    deleteConfiguration(target);
    List<Path> named = namedBySettings();
    walk(
        data,
        file -> {
          if (isOwn(file, named) || isReadableConfiguration(file)) {
            transfer(file, target.resolve(data.relativize(file)));
          }
        });
  }

  /**
   * Copies the links and the small files of the data directory into an upgraded directory, except
   * the database's files, logs and other transient files.
   */
  public void copyAll(Path target) throws IOException {
    Path data = directory.layout().data();
    walk(
        data,
        file -> {
          boolean isWanted =
              files().isSymbolicLink(file)
                  || (files().isReadable(file) && files().size(file) <= PostgresFiles.MOST_BYTES);
          if (isWanted && !TRANSIENT.matcher(data.relativize(file).toString()).matches()) {
            transfer(file, target.resolve(data.relativize(file)));
          }
        });
  }

  /** Puts back what {@link #saveWithConfiguration} has saved, in place of a backup's files. */
  void restoreWithConfiguration() throws IOException {
    if (files().isDirectory(saved())) {
      deleteConfiguration(directory.layout().data());
      restoreInto(directory.layout().data());
    }
  }

  private void deleteConfiguration(Path target) throws IOException {
    walk(
        target,
        old -> {
          if (CONFIGURATION.matcher(old.toString()).matches()) {
            files().deleteUnsynced(old);
          }
        });
  }

  private boolean isReadableConfiguration(Path file) {
    return CONFIGURATION.matcher(file.toString()).matches() && files().isReadable(file);
  }

  private boolean isOwn(Path file, List<Path> named) throws IOException {
    boolean isCredential = named.contains(file) || CREDENTIAL.matcher(file.toString()).matches();
    return files().isSymbolicLink(file)
        || (isCredential && files().isReadable(file) && files().size(file) > 0);
  }

  /**
   * Removes the symbolic links and replaces the read-only files by writable copies, because
   * pg_rewind fails on both.
   */
  void prepareForRewind() throws IOException {
    walk(
        directory.layout().data(),
        file -> {
          if (files().isSymbolicLink(file)) {
            files().delete(file);
          } else if (files().isReadOnly(file) && files().isReadable(file)) {
            LOG.info("Making {} writable for pg_rewind", file);
            files().copy(file, file);
          }
        });
  }

  /** Puts the saved files into a data directory, in place of the source's. */
  void restoreInto(Path target) throws IOException {
    Path saved = saved();
    if (files().isDirectory(saved)) {
      walk(
          saved,
          file -> {
            transfer(file, target.resolve(saved.relativize(file)));
          });
    }
  }

  /** Deletes the saved files once they are back in the data directory. */
  void discard() throws IOException {
    files().deleteTree(saved());
  }

  private void transfer(Path from, Path to) throws IOException {
    files().makeParents(to);
    if (files().isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
      // Where the source has a link to a directory, pg_rewind has copied that directory's contents.
      // They must give way to this node's own link.
      files().deleteTree(to);
    }
    if (files().isSymbolicLink(from)) {
      files().link(to, files().readLink(from));
    } else {
      files().copy(from, to);
    }
  }

  private List<Path> namedBySettings() throws IOException {
    Layout layout = directory.layout();
    Map<String, String> values = SettingsFiles.values(layout, CREDENTIAL_SETTINGS);
    for (String name : CREDENTIAL_SETTINGS) {
      String own = directory.settings().extraSettings().get(name);
      if (own != null) {
        values.put(name, own);
      }
    }
    return values.values().stream().map(name -> layout.data().resolve(name).normalize()).toList();
  }

  /** Returns whether an entry of a data directory holds a part of the database. */
  static boolean isOfDatabase(Path entry) {
    return DATABASE.matcher(String.valueOf(entry.getFileName())).matches();
  }

  /** Visits the files and links in a data directory that are not part of the database. */
  private void walk(Path root, FileReads.Visitor visitor) throws IOException {
    for (Path entry : files().list(root)) {
      if (!isOfDatabase(entry)) {
        walk(entry, MAX_DEPTH, visitor);
      }
    }
  }

  private void walk(Path entry, int depth, FileReads.Visitor visitor) throws IOException {
    if (!files().isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
      visitor.visit(entry);
    } else if (depth > 0) {
      try {
        files().forEachEntry(entry, inner -> walk(inner, depth - 1, visitor));
      } catch (AccessDeniedException closed) {
        if (!entry.toString().equals(closed.getFile())) {
          throw closed;
        }
        LOG.warn("Skipping {}, which PostgreSQL's user cannot read", entry);
      }
    }
  }

  private Path saved() throws IOException {
    return directory.layout().sibling(SAVED);
  }

  private PostgresFiles files() {
    return directory.files();
  }
}
