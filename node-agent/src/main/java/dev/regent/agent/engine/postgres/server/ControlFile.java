package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The contents of a server's global/pg_control. They are read with pg_controldata, which knows the
 * format of its version.
 */
public record ControlFile(
    String state,
    TimelineId timeline,
    Lsn checkpoint,
    long segmentBytes,
    Map<String, String> fields) {

  private static final Duration LIMIT = Duration.ofSeconds(10);

  // The offset and the values of the state field are the same in all versions
  // (catalog/pg_control.h).
  private static final int STATE_OFFSET = 16;
  private static final int DB_SHUTDOWNED = 1;
  private static final int DB_SHUTDOWNED_IN_RECOVERY = 2;
  private static final int DB_IN_ARCHIVE_RECOVERY = 5;
  private static final int DB_IN_PRODUCTION = 6;

  public static final String SHUT_DOWN = "shut down";

  public static ControlFile read(ServerContext server) throws JobFailed, IOException {
    return read(server, server.layout().data());
  }

  /** Reads the control file of another directory of the same major version. */
  public static ControlFile read(ServerContext server, Path directory)
      throws JobFailed, IOException {
    return parse(server.helpers().run(Tool.PG_CONTROLDATA, command(server, directory), LIMIT));
  }

  /** Reads the control file for a periodic check, which may overlap with a job. */
  public static ControlFile readBeside(ServerContext server) throws JobFailed, IOException {
    return readBeside(server, "pg_controldata-check");
  }

  /**
   * Callers that may overlap use different names, because the output goes to a file of that name.
   */
  public static ControlFile readBeside(ServerContext server, String name)
      throws JobFailed, IOException {
    List<String> command = command(server, server.layout().data());
    return parse(server.helpers().runBeside(Tool.other(name), command, "", LIMIT));
  }

  private static List<String> command(ServerContext server, Path directory) {
    return List.of(server.settings().program("pg_controldata"), directory.toString());
  }

  private static ControlFile parse(String output) throws JobFailed {
    Map<String, String> fields = new TreeMap<>();
    for (String line : output.lines().toList()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.put(line.substring(0, colon), line.substring(colon + 1).strip());
      }
    }
    return new ControlFile(
        field(fields, "Database cluster state"),
        new TimelineId(Integer.parseInt(field(fields, "Latest checkpoint's TimeLineID"))),
        Lsn.parse(field(fields, "Latest checkpoint location")),
        Long.parseLong(field(fields, "Bytes per WAL segment")),
        fields);
  }

  /** Returns the position at which recovery begins, unless there is a backup_label. */
  public Lsn redo() {
    return position("Latest checkpoint's REDO location");
  }

  public boolean hasChecksums() throws JobFailed {
    return !field(fields, "Data page checksum version").equals("0");
  }

  public int pageBytes() throws JobFailed {
    return Integer.parseInt(field(fields, "Database block size"));
  }

  public long pagesPerFile() throws JobFailed {
    return Long.parseLong(field(fields, "Blocks per segment of large relation"));
  }

  /** Returns the counter for the LSNs of unlogged indexes, as of the last clean shutdown. */
  public Lsn unloggedLsn() {
    return position("Fake LSN counter for unlogged rels");
  }

  /** Returns the position that replay must reach before the server is consistent. */
  Lsn minRecoveryPoint() {
    return position("Minimum recovery ending location");
  }

  /** Returns whether recovery has yet to replay the end of a base backup or a rewind. */
  boolean awaitsEndOfBackup() {
    return !position("Backup start location").equals(Lsn.ZERO);
  }

  private Lsn position(String name) {
    return Lsn.parse(fields.getOrDefault(name, "0/0"));
  }

  /** Returns whether the server has written everything that a clean shutdown writes. */
  static boolean isShutDown(Layout layout) {
    return hasState(layout, Set.of(DB_SHUTDOWNED, DB_SHUTDOWNED_IN_RECOVERY));
  }

  /** Returns whether the server is a primary that has not begun its shutdown checkpoint. */
  public static boolean isInProduction(Layout layout) {
    return hasState(layout, Set.of(DB_IN_PRODUCTION));
  }

  /** Returns whether the server is a standby, or was one when it stopped. */
  static boolean isStandby(Layout layout) {
    return hasState(layout, Set.of(DB_IN_ARCHIVE_RECOVERY, DB_SHUTDOWNED_IN_RECOVERY));
  }

  /** Returns false while the file cannot be read. */
  private static boolean hasState(Layout layout, Set<Integer> states) {
    try {
      return states.contains(beginning(layout.files(), layout.data()).getInt(STATE_OFFSET));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static ByteBuffer beginning(PostgresFiles files, Path directory) throws IOException {
    Path file = directory.resolve("global/pg_control");
    ByteBuffer bytes = files.readAt(file, 0, STATE_OFFSET + Integer.BYTES);
    if (bytes.limit() < STATE_OFFSET + Integer.BYTES) {
      throw new IOException(file + " is truncated");
    }
    return bytes.order(ByteOrder.nativeOrder());
  }

  /**
   * Returns the system identifier, which is the first eight bytes of pg_control in every version.
   */
  public static Optional<SystemId> systemIdOf(PostgresFiles files, Path directory) {
    try {
      return Optional.of(
          new SystemId(Long.toUnsignedString(beginning(files, directory).getLong())));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static String field(Map<String, String> fields, String name) throws JobFailed {
    String value = fields.get(name);
    if (value == null) {
      throw JobFailed.stop(ProblemCode.BAD_CONTROL_FILE, "pg_controldata shows no '" + name + "'");
    }
    return value;
  }
}
