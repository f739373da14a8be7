package dev.regent.agent.engine.postgres.slots;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the final state of the users' slots to the target of a switchover. The list that the
 * target keeps by polling the primary (its {@link SlotNotes}) is a few seconds old, so it could
 * lack a new slot or still have a dropped one. The final list is sent through an SQL session, in
 * which the target's server writes it to a file in its data directory.
 */
public final class SwitchoverSlots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchoverSlots.class);

  /** The file with the list. Base backups omit it, because its name begins with pgsql_tmp. */
  private static final String FILE = "pgsql_tmp.regent_slots";

  private final ServerContext server;
  private final Optional<Peer> target;
  private Optional<SqlSession> session = Optional.empty();

  /**
   * Connects to the target while the primary still serves, if the primary's {@code wal_level}
   * allows logical slots.
   */
  public SwitchoverSlots(ServerContext server, Optional<Peer> target) {
    this.server = server;
    this.target = target;
    try {
      if (target.isPresent() && LogicalAnchor.isPossible(server.sql())) {
        session = Optional.of(server.sessions().on(target.get().endpoint()));
      }
    } catch (JobFailed failed) {
      warn(failed);
    }
  }

  public boolean isWanted() {
    return session.isPresent();
  }

  /**
   * Sends the list. The caller must have disconnected all clients, so that the slots cannot change
   * any more.
   */
  public void send() {
    try {
      if (session.isPresent()) {
        String notes = SlotNotes.of(SlotNotes.Seen.STANDBY, server.sql()).text();
        String file = session.get().value("SHOW data_directory") + "/" + FILE;
        session.get().run("COPY (SELECT ?) TO ?", URLEncoder.encode(notes, UTF_8), file);
        // Also update the list of slot names that reaches the target through the WAL
        // (SlotRegister), so that the target does not report a slot that has just been dropped as
        // lost.
        LostSlots.updateRegister(server, server.sql());
      }
    } catch (JobFailed | IOException failed) {
      warn(failed);
    }
  }

  private void warn(Exception failed) {
    LOG.warn(
        "Could not send the list of replication slots to {}, which will use its own list: {}",
        target.orElseThrow().node(),
        failed.getMessage());
  }

  /** Returns the list that this node was sent, if it is complete. */
  static Optional<SlotNotes> received(ServerContext server) throws IOException {
    return server
        .files()
        .read(server.layout().data().resolve(FILE))
        .filter(text -> text.matches("(?:[^%\\n]|%\\p{XDigit}{2})++\\n"))
        .map(text -> SlotNotes.parse(URLDecoder.decode(text.strip(), UTF_8)));
  }

  static void remove(ServerContext server) throws IOException {
    server.files().deleteUnsynced(server.layout().data().resolve(FILE));
  }

  @Override
  public void close() {
    session.ifPresent(SqlSession::close);
  }
}
