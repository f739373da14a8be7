package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.side.SideServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A directory beside the data directory, in which pg_upgrade and its temporary servers work. */
record Workspace(ServerContext server, String name) {

  /** Returns the workspace for the upgrade itself. */
  static Workspace forUpgrade(ServerContext server) {
    return new Workspace(server, "upgrade");
  }

  /**
   * Returns the workspace for the checks before an upgrade, which can include a rehearsal: a trial
   * upgrade of a copy of the schema.
   */
  static Workspace forCheck(ServerContext server) {
    return new Workspace(server, "upgrade_check");
  }

  Path root() throws IOException {
    return server.layout().sibling(name);
  }

  /**
   * The old version's cluster that pg_upgrade reads. It is a copy of the catalogs or, in an online
   * upgrade, a whole base backup.
   */
  Path oldCatalogs() throws IOException {
    return root().resolve("old");
  }

  /** The cluster that pg_upgrade fills. */
  Path newCatalogs() throws IOException {
    return root().resolve("new");
  }

  /** A rehearsal's copy of the schema, on the old version. */
  Path schema() throws IOException {
    return root().resolve("schema");
  }

  Path bundle() throws IOException {
    return root().resolve("catalogs.zip");
  }

  /**
   * Returns the directory for the temporary servers' sockets. Only PostgreSQL's user can access it.
   */
  Path run() {
    return server.layout().run().resolve(name);
  }

  /** Creates an empty workspace, after deleting any existing one. */
  void create() throws IOException {
    delete();
    server.files().makeDirectory(root());
    server.files().makeDirectory(run());
  }

  /** Kills the temporary servers, and deletes everything. */
  void delete() throws IOException {
    if (server.files().exists(root())) {
      for (Path directory : List.of(root(), schema(), oldCatalogs(), newCatalogs())) {
        SideServer.kill(server.files(), directory);
      }
      server.files().deleteTree(root());
    }
    if (server.files().exists(run())) {
      server.files().deleteTree(run());
    }
  }
}
