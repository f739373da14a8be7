package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.protocol.report.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;

/**
 * Measures a rewind by the output of {@code pg_rewind --progress}, which runs in the C locale. The
 * size is unknown until pg_rewind has compared the two directories.
 */
public final class RewindProgress {
  private static final int TAIL_BYTES = 4096;

  private RewindProgress() {}

  /** Shows a rewind in the status until the result is closed. */
  public static CopyProgress.Counting begin(ServerContext server) throws IOException {
    Path output = server.helpers().output(Tool.PG_REWIND);
    server.files().deleteUnsynced(output);
    return server.copying().as(Step.Kind.REWIND).of(() -> count(tail(server, output)));
  }

  /** Returns the last count in the output of pg_rewind. */
  public static CopyProgress.Count count(String output) {
    CopyProgress.Count last = new CopyProgress.Count(0, 0);
    for (Matcher line = ToolRunner.PROGRESS.matcher(output); line.find(); ) {
      last =
          new CopyProgress.Count(
              Long.parseLong(line.group(1)) << 10, Long.parseLong(line.group(2)) << 10);
    }
    return last;
  }

  private static String tail(ServerContext server, Path output) {
    try {
      return server.files().readTail(output, TAIL_BYTES);
    } catch (IOException notStarted) {
      return "";
    }
  }
}
