package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Searches WAL segments with pg_waldump, which verifies the checksum of every record.
 *
 * @param timeline the timeline in the names of the segments
 * @param end a record that ends after this position is not read
 */
record WalDump(ServerContext server, Path directory, TimelineId timeline, Lsn end) {
  private static final Duration LIMIT = Duration.ofHours(1);
  private static final Pattern RECORD = Pattern.compile("(?m)^rmgr: .*?lsn: (\\w+/\\w+), .*");
  private static final Pattern STATUS = Pattern.compile("(?m)^status (\\d+)$");

  /**
   * Runs pg_waldump and keeps only one matching line, because the full output grows with the WAL.
   */
  private static final String PIPELINE =
      "export TZ=UTC; pattern=$1 line=$2; shift 2;"
          + " { \"$@\"; echo \"status $?\" >&2; } | cut -c -500 | grep -aE \"^rmgr: $pattern\""
          + " | sed -n \"$line\"p";

  /** A WAL record, with the line that pg_waldump prints for it. */
  record Entry(Lsn start, String line) {}

  /**
   * Returns the first record whose pg_waldump line matches the pattern. The pattern begins with the
   * resource manager's name.
   */
  Optional<Entry> first(Lsn from, String pattern) throws JobFailed, IOException {
    return search(from, pattern, "1");
  }

  /** Returns the last record that matches, with a pattern as for {@link #first}. */
  Optional<Entry> last(Lsn from, String pattern) throws JobFailed, IOException {
    return search(from, pattern, "$");
  }

  private Optional<Entry> search(Lsn from, String pattern, String line)
      throws JobFailed, IOException {
    List<String> command =
        List.of(
            "sh",
            "-c",
            PIPELINE,
            "sh",
            pattern,
            line,
            server.settings().program("pg_waldump"),
            "--path=" + directory,
            "--timeline=" + timeline,
            "--start=" + from,
            "--end=" + end);
    String output = server.helpers().runBeside(Tool.PG_WALDUMP, command, "", LIMIT);
    Matcher status = STATUS.matcher(output);
    Matcher found = RECORD.matcher(output);
    // Two errors of pg_waldump are accepted: that no record begins in the range, and that the last
    // record continues beyond the range. If the first record of the range is damaged, pg_waldump
    // also reports that no record begins there, so only a search that begins earlier finds that
    // damage.
    boolean isRead =
        (status.find() && status.group(1).equals("0"))
            || output.contains("could not find a valid record after")
            || output.contains("missing contrecord");
    if (!isRead) {
      throw RestoredCopy.failed(
          "the archived WAL from %s to %s on timeline %s cannot be read; name an earlier time: %s"
              .formatted(from, end, timeline, found.replaceAll("").strip().replace("\n", "; ")));
    }
    return found.find()
        ? Optional.of(new Entry(Lsn.parse(found.group(1)), found.group()))
        : Optional.empty();
  }
}
