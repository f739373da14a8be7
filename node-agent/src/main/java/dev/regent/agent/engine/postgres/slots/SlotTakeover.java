package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Gives a new primary the users' slots before it admits clients. A consumer that found its slot
 * missing might create it, and would then skip all changes that it had not read.
 *
 * <p>A slot that cannot be recreated does not stop the promotion; it is recorded as lost. The
 * {@link SlotNotes}, which list the slots, are rewritten last, so an interrupted takeover is
 * repeated.
 */
public final class SlotTakeover {
  private final ServerContext server;
  private final SlotNotes notes;
  private final boolean isSwitchover;

  private SlotTakeover(ServerContext server, Optional<SlotNotes> handedOver) throws IOException {
    this.server = server;
    this.notes = handedOver.isPresent() ? handedOver.get() : SlotNotes.read(server.layout());
    this.isSwitchover = handedOver.isPresent();
  }

  public static SlotTakeover forPromotion(ServerContext server) throws IOException {
    return new SlotTakeover(server, SwitchoverSlots.received(server));
  }

  /** Runs the takeover belatedly on a server that an operator promoted while Regent was paused. */
  public static void catchUp(ServerContext server, SqlSession session)
      throws JobFailed, IOException {
    SlotTakeover takeover = new SlotTakeover(server, Optional.empty());
    if (takeover.notes.as() == SlotNotes.Seen.PRIMARY
        || !takeover.isNeeded()
        || session.isTrue("SELECT pg_is_in_recovery()")) {
      return;
    }
    try (SqlSession own = server.sessions().remote(server.sessions().own())) {
      takeover.run(own, Lsn.parse(own.value("SELECT pg_current_wal_flush_lsn()")));
    }
  }

  /**
   * Ends the clients' logical replication connections to this standby, which would otherwise stay
   * open through the promotion. The server must already refuse new clients.
   */
  public void disconnectConsumers() throws JobFailed {
    if (notes.hasLogical() && !server.isStarting()) {
      server
          .sql()
          .run(
              "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type ="
                  + " 'walsender' AND datid IS NOT NULL AND usename IS DISTINCT FROM ?",
              RolePasswords.SUPERUSER_ROLE);
    }
  }

  /**
   * Returns whether there are slots to recreate. A primary that restarts still has its slots,
   * unless a restore has replaced its directory.
   */
  private boolean isNeeded() {
    return notes.as() == SlotNotes.Seen.PRIMARY
        ? notes.hasLogical() && !server.files().isDirectory(new LogicalAnchor(server).directory())
        : mayLackSlots() || !notes.slots().isEmpty() || !notes.invalidated().isEmpty();
  }

  /** Returns whether the old primary may have had logical slots that the notes lack. */
  private boolean mayLackSlots() {
    return notes.as() == SlotNotes.Seen.STANDBY && !isSwitchover;
  }

  /**
   * Recreates the slots.
   *
   * @param own a session on this server that accepts replication commands
   * @param endOfRecovery the position at which the new timeline begins. No slot may be past it, or
   *     the slot would skip changes of the new timeline.
   */
  public void run(SqlSession own, Lsn endOfRecovery) throws JobFailed, IOException {
    if (isNeeded()) {
      recreate(own, endOfRecovery);
    } else if (isSwitchover) {
      new SlotNotes(SlotNotes.Seen.PRIMARY, List.of()).write(server);
    }
    if (isSwitchover) {
      SwitchoverSlots.remove(server);
    }
  }

  private void recreate(SqlSession own, Lsn endOfRecovery) throws JobFailed, IOException {
    Map<String, String> lost = new TreeMap<>();
    notes.invalidated().forEach(name -> lost.put(name, SlotForecast.INVALIDATED));
    List<UserSlot> here = UserSlot.of(own);
    List<UserSlot> wanted = new ArrayList<>();
    for (UserSlot slot : mayLackSlots() ? RecordedSlots.addedTo(notes, own) : notes.slots()) {
      boolean exists = UserSlot.isIn(here, slot.name());
      if (exists && (!slot.isLogical() || notes.as() == SlotNotes.Seen.PRIMARY)) {
        continue;
      }
      obstacle(own, slot, exists)
          .ifPresentOrElse(
              why -> lost.put(slot.name(), why), () -> wanted.add(slot.notPast(endOfRecovery)));
    }
    if (!wanted.isEmpty()) {
      lost.putAll(new SlotCopies(server, server.sessions().own(), own).create(wanted));
      // If the server has died, this query fails before any slot is recorded as lost.
      here = UserSlot.of(own);
    }
    new SlotWarnings(server).recordLost(lost);
    List<String> inDoubt =
        wanted.stream()
            .filter(slot -> !isSwitchover && slot.isLogical() && !lost.containsKey(slot.name()))
            .map(UserSlot::name)
            .toList();
    new SlotNotes(SlotNotes.Seen.PRIMARY, here, List.copyOf(lost.keySet()), inDoubt).write(server);
  }

  private Optional<String> obstacle(SqlSession own, UserSlot slot, boolean exists)
      throws JobFailed {
    if (!slot.isLogical() || (exists && SlotCopies.isUsable(own, slot))) {
      return Optional.empty();
    }
    if (exists && server.config().isOpen()) {
      return Optional.of("a client created it again before Regent could");
    }
    return switch (notes.as()) {
      case PRIMARY -> Optional.of("the data directory was replaced");
      case UNREADY -> Optional.of("this node was not ready to take it over");
      case STANDBY -> Optional.empty();
    };
  }
}
