package dev.regent.agent.engine.postgres;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.HeldSession;
import dev.regent.agent.engine.postgres.server.Sessions;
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
 * Exchanges {@link SiteReport}s, in which each site tells the other which of them may have a
 * primary. An agent holds a session on its own server whose {@code application_name} encodes the
 * report, and the other site reads it from {@code pg_stat_activity}.
 *
 * <p>As a result, only PostgreSQL's port has to be open between the sites, a standby can publish a
 * report too, and only a sender with Regent's password is believed. This class is not thread-safe.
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

  /**
   * Publishes a report until it is replaced, the channel is closed or the local server stops.
   * Returns false if that server is down.
   */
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
   * Reads the report that a node publishes.
   *
   * @throws IOException with a message for the operator, if no report can be read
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
