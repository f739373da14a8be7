package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Release;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that Regent supports the version of the PostgreSQL binaries. */
public final class ProgramVersion {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramVersion.class);

  private static final Duration LIMIT = Duration.ofSeconds(10);

  private ProgramVersion() {}

  public static int majorOf(ServerContext server) throws JobFailed, IOException {
    String program = server.settings().program("postgres");
    String text = server.helpers().run(Tool.VERSION, List.of(program, "--version"), LIMIT);
    Optional<Release> release = Release.in(text);
    int major = release.map(Release::major).orElse(0);
    if (major < Versions.OLDEST_TO_UPGRADE || major > Versions.NEWEST) {
      throw JobFailed.stop(
          ProblemCode.WRONG_VERSION,
          program
              + " is '%s'; Regent manages %d to %d"
                  .formatted(text.strip(), Versions.OLDEST, Versions.NEWEST));
    }
    release.flatMap(Release::warning).ifPresent(LOG::warn);
    return major;
  }
}
