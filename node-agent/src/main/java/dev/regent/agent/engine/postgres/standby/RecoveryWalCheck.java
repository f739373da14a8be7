package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that the WAL from which the next recovery starts exists. Without it, PostgreSQL starts as
 * a standby and waits for the file forever. It accepts no connections meanwhile, so no query can
 * find the cause.
 */
record RecoveryWalCheck(ServerContext server) {
  /** A segment's name has 8 digits for its timeline, followed by 16 for its position. */
  private static final int TIMELINE_DIGITS = 8;

  private static final String FIRST = "Latest checkpoint's REDO WAL file";

  private static final Pattern LABEL_START = Pattern.compile("START WAL LOCATION: (\\w+/\\w+)");

  /**
   * Returns the LSN at which recovery begins. It is read from backup_label, or from the control
   * file once PostgreSQL has started and consumed the label.
   */
  Lsn beginning() throws JobFailed, IOException {
    Path label = server.layout().data().resolve("backup_label");
    Matcher start = LABEL_START.matcher(server.files().read(label).orElse(""));
    return start.find() ? Lsn.parse(start.group(1)) : ControlFile.read(server).redo();
  }

  /**
   * Returns the position from which neither this node nor the primary has the WAL that recovery
   * needs. Returns empty if there is no such gap, or if the server may now read it from the
   * archive.
   */
  Optional<Lsn> gap(UpstreamServer upstream) throws JobFailed, IOException {
    new ArchiveGate(server).close();
    WalSupply supply = WalSupply.of(server, upstream);
    Lsn beginning = beginning();
    Lsn missing = supply.firstMissing(beginning);
    // The beginning is read again, because a running server may just have removed the segment at a
    // restartpoint.
    return supply.ensureFrom(missing)
            || supply.useArchive(missing)
            || !beginning().equals(beginning)
        ? Optional.empty()
        : Optional.of(missing);
  }

  /**
   * Returns whether the first segment that recovery needs is missing from pg_wal. It returns false
   * without checking if the server is running, or if backup_label exists.
   */
  boolean lacksBeginning() throws JobFailed, IOException {
    boolean needed =
        server.processes().postmaster().isEmpty()
            && server.files().notExists(server.layout().data().resolve("backup_label"));
    String first = needed ? ControlFile.read(server).fields().getOrDefault(FIRST, "") : "";
    return !first.isEmpty() && !isHere(first);
  }

  /**
   * Returns whether pg_wal has this segment on any timeline. Recovery reads a segment from the
   * newest timeline that has it.
   */
  private boolean isHere(String name) throws IOException {
    String place = name.substring(TIMELINE_DIGITS);
    return server.files().list(server.layout().wal()).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .anyMatch(file -> file.length() == name.length() && file.endsWith(place));
  }
}
