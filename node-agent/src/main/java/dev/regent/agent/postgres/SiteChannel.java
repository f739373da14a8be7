package dev.regent.agent.postgres;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.HeldSession;
import dev.regent.agent.postgres.server.Sessions;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.site.SiteReport;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How sites tell each other their {@link SiteReport}: an agent holds a session at its own server
 * under a name that says it, and the other site reads {@code pg_stat_activity}.
 *
 * <p>So only PostgreSQL's port is open between them, a standby can tell too, and only who has
 * Regent's password is heard. For one thread at a time.
 */
public final class SiteChannel implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SiteChannel.class);
  private static final Pattern NAME =
      Pattern.compile(
          "regent_site ([12]) (\\d{1,9})"
              + "(?: (serves|gives) (\\d{1,9}) (\\p{XDigit}+/\\p{XDigit}+))?");
  private static final String TOLD =
      "SELECT application_name, system_identifier FROM pg_stat_activity, pg_control_system()"
          + " WHERE usename = current_user AND application_name ^@ 'regent_site '"
          + " ORDER BY backend_start DESC LIMIT 1";

  private final Sessions sessions;
  private final HeldSession held;

  public SiteChannel(Sessions sessions) {
    this.sessions = sessions;
    this.held = new HeldSession(sessions);
  }

  /** Until it is closed, or says something else, or the own server ends; false if that is down. */
  public boolean tell(SiteReport report) {
    String position =
        report
            .primary()
            .map(one -> text("serves", one.promotedAt()))
            .or(() -> report.handOver().map(end -> text("gives", end)))
            .orElse("");
    try {
      held.to(sessions.own())
          .run(
              "SET application_name = ?",
              "regent_site %d %d%s".formatted(report.site(), report.epoch(), position));
      return true;
    } catch (JobFailed notNow) {
      LOG.debug("Could not send this site's state to the other site: {}", notNow.getMessage());
      return false;
    }
  }

  private static String text(String word, WalPosition at) {
    return " %s %s %s".formatted(word, at.timeline(), at.lsn());
  }

  /**
   * What that node tells.
   *
   * @throws IOException with a sentence for people, when it tells nothing
   */
  public SiteReport ask(DataNodeSettings node) throws IOException {
    try {
      for (List<String> row : held.to(node.endpoint()).rows(TOLD)) {
        Matcher name = NAME.matcher(row.getFirst());
        if (name.matches()) {
          return new SiteReport(
              Integer.parseInt(name.group(1)),
              Integer.parseInt(name.group(2)),
              new SystemId(row.getLast()),
              position(name, "serves").map(at -> new SiteReport.Primary(node.node(), at)),
              position(name, "gives"));
        }
      }
      throw new IOException("its daemon is down, has no majority, or knows of no site");
    } catch (JobFailed unreachable) {
      throw new IOException(unreachable.getMessage(), unreachable);
    }
  }

  private static Optional<WalPosition> position(Matcher name, String word) {
    return word.equals(name.group(3))
        ? Optional.of(
            new WalPosition(
                new TimelineId(Integer.parseInt(name.group(4))), Lsn.parse(name.group(5))))
        : Optional.empty();
  }

  @Override
  public void close() {
    held.close();
  }
}
