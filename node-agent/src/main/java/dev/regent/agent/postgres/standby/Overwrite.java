package dev.regent.agent.postgres.standby;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.LinkedDirectories;
import dev.regent.agent.postgres.server.DataDirectory;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.protocol.Revision;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up a data directory before its replacement exists, so that a volume needs no room for two
 * (D1). The node must not be a member of S.
 *
 * <p>The marker is on disk before anything changes, and stays until a whole copy is in place. So
 * the directory is neither started nor a candidate, even after a reboot (S2). Its links and the
 * node's own files stay, and tell the next attempt which volumes to use.
 */
record Overwrite(ServerContext server, DataDirectory directory) {
  private static final Logger LOG = LoggerFactory.getLogger(Overwrite.class);
  private static final String EMPTIED = "overwritten";

  /** Returns whether the directory has been given up, and no copy has replaced it yet. */
  boolean isUnderWay() throws IOException {
    return directory.isNotIntactFor(EMPTIED);
  }

  /** Deletes the database's files. A repetition completes an interrupted deletion. */
  void empty() throws JobFailed, IOException {
    Path place = server.layout().place();
    if (!isUnderWay()) {
      LOG.warn("Deleting the database in {}, to replace it in place", place);
    }
    begin(EMPTIED);
    for (Path entry : new LinkedDirectories(server.layout()).ownEntries(place)) {
      server.files().deleteTree(entry);
    }
    for (Path entry : server.files().list(place, NodeFiles::isOfDatabase)) {
      if (!server.files().isSymbolicLink(entry) && !entry.endsWith("pg_tblspc")) {
        server.files().deleteTree(entry);
      }
    }
  }

  /** Without its control file, the directory cannot be started by hand either. */
  private void begin(String marker) throws JobFailed, IOException {
    directory.markNotIntact(marker);
    server.kill();
    server.files().delete(server.layout().data().resolve("global/pg_control"));
  }

  /** Records that an operator's order has been acted on. */
  void noteOrder(Revision order) throws IOException {
    server.files().write(orderNote(), order.toString());
  }

  /** Returns whether this order's copy is in place, which a repeated job must not delete again. */
  boolean hasReplacedFor(Revision order) throws IOException {
    return server.files().read(orderNote()).equals(Optional.of(order.toString()))
        && !isUnderWay()
        && !directory.isAbsent();
  }

  private Path orderNote() throws IOException {
    return server.layout().sibling("overwritten_for");
  }
}
