package dev.regent.controller.http.backup;

import java.util.concurrent.CompletionStage;

/** What the HTTP server needs of a data node's backups. Called by any thread; never blocks. */
public interface BackupAccess {
  /**
   * Returns the list of backups that this node last read from the repository. With {@code refresh},
   * the node also starts to read the repository again.
   */
  BackupListView list(boolean refresh);

  /** Carries out one step of checking a new repository. */
  CompletionStage<RepositoryCheck.Outcome> check(RepositoryCheck request);
}
