package dev.regent.agent.postgres.server;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Versions;
import dev.regent.agent.postgres.process.Tool;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that Regent supports the version of the PostgreSQL binaries. */
public final class ProgramVersion {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramVersion.class);

  private static final Duration LIMIT = Duration.ofSeconds(10);

  private static final Pattern MAJOR = Pattern.compile("\\(PostgreSQL\\) (\\d+)");

  private static final Pattern MINOR = Pattern.compile("\\(PostgreSQL\\) \\d+\\.(\\d+)");

  private static final Map<Integer, Integer> FIRST_MINOR_THAT_WAITS =
      Map.of(13, 21, 14, 18, 15, 13, 16, 9, 17, 5);

  private ProgramVersion() {}

  public static int majorOf(ServerContext server) throws JobFailed, IOException {
    String program = server.settings().program("postgres");
    String text = server.helpers().run(Tool.VERSION, List.of(program, "--version"), LIMIT);
    Matcher matcher = MAJOR.matcher(text);
    int major = matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
    if (major < Versions.OLDEST_TO_UPGRADE || major > Versions.NEWEST) {
      throw JobFailed.stop(
          ProblemCode.WRONG_VERSION,
          program
              + " is '%s'; Regent manages %d to %d"
                  .formatted(text.strip(), Versions.OLDEST, Versions.NEWEST));
    }
    warnIfCommitsCouldSkipTheWait(major, text);
    return major;
  }

  private static void warnIfCommitsCouldSkipTheWait(int major, String text) {
    Matcher matcher = MINOR.matcher(text);
    int minor = matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
    if (minor < FIRST_MINOR_THAT_WAITS.getOrDefault(major, 0)) {
      LOG.warn(
          "PostgreSQL {}.{} can skip the synchronous wait just after a start; upgrade to {}",
          major,
          minor,
          FIRST_MINOR_THAT_WAITS.get(major));
    }
  }
}
