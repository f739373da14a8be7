package dev.regent.agent.postgres.standby;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.ControlFile;
import dev.regent.agent.postgres.server.ServerContext;
import java.io.IOException;

/**
 * Whether pg_wal has what the next recovery begins with. Without it, as after somebody "made room"
 * there, PostgreSQL starts as a standby and waits for that file for ever, and takes no session that
 * could tell.
 */
record RecoveryWalCheck(ServerContext server) {
  /** A file of pg_wal is named by 8 digits for its timeline and 16 for its place. */
  private static final int TIMELINE_DIGITS = 8;

  private static final String FIRST = "Latest checkpoint's REDO WAL file";

  /**
   * Whether that is gone. No where it does not matter: a server runs, an archive may have it, or
   * recovery begins where a backup says.
   */
  boolean lacksBeginning() throws JobFailed, IOException {
    boolean needed =
        server.processes().postmaster().isEmpty()
            && server.files().notExists(server.layout().data().resolve("backup_label"))
            && !server.settings().extraSettings().containsKey("restore_command");
    String first = needed ? ControlFile.read(server).fields().getOrDefault(FIRST, "") : "";
    return !first.isEmpty() && !isHere(first);
  }

  /** Any timeline will do: recovery takes the newest of the same place. */
  private boolean isHere(String name) throws IOException {
    String place = name.substring(TIMELINE_DIGITS);
    return server.files().list(server.layout().wal()).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .anyMatch(file -> file.length() == name.length() && file.endsWith(place));
  }
}
