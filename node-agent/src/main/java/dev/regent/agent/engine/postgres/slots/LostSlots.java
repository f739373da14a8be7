package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the list of the users' slots that a change of primary has lost, and passes that list on
 * to each new primary.
 *
 * <p>At a promotion, {@link SlotTakeover} recreates the slots that this node last saw on the old
 * primary, and records those that it could not recreate. It misses any slot that was created while
 * this node was down or could not reach the old primary. This class finds such slots in the {@link
 * SlotRegister}, a list of slot names that each primary stores in the database, and that therefore
 * reaches the standbys through the WAL.
 */
final class LostSlots {
  private static final Logger LOG = LoggerFactory.getLogger(LostSlots.class);

  private static final String UNSEEN = "this node had not seen it on the old primary";
  private static final String EARLIER = "lost before this node became the primary";

  private final ServerContext server;
  private final SlotWarnings warnings;
  private final NodeId self;
  private boolean hasInherited;
  private boolean hadLost;

  LostSlots(ServerContext server) {
    this.server = server;
    this.warnings = new SlotWarnings(server);
    this.self = server.settings().node();
  }

  /**
   * Writes this primary's register. The first call after a promotion begins by recording as lost
   * the slots that the former primary's register lists and this server did not get.
   *
   * @param notes this node's record of its slots as the promotion left them. The server's current
   *     slots are not compared, because a client may since have created a slot with a lost one's
   *     name.
   * @param hasLogical whether this server can have logical slots
   */
  void asPrimary(SqlSession own, SlotNotes notes, boolean hasLogical)
      throws JobFailed, IOException {
    boolean isFirstRound = !hasInherited;
    if (isFirstRound) {
      Optional<SlotRegister> former =
          SlotRegister.read(own).filter(register -> !register.writer().equals(self.name()));
      if (former.isPresent()) {
        inherit(former.get(), notes);
      }
      hasInherited = true;
    }
    forgetHandedOver(own);
    boolean hasLost = !warnings.lost().isEmpty();
    if (isFirstRound || hasLogical || hasLost || hadLost) {
      updateRegister(server, own);
    }
    hadLost = hasLost;
  }

  /**
   * Updates the register. An SQL error is only logged, because a server that refuses writes, as
   * before a wraparound, must not stop the other work on slots.
   */
  static void updateRegister(ServerContext server, SqlSession own) throws JobFailed, IOException {
    try {
      SlotRegister.update(own, server.settings().node(), new SlotWarnings(server).lost().keySet());
    } catch (JobFailed.Sql refused) {
      LOG.info("Could not record the names of the logical slots: {}", refused.getMessage());
    }
  }

  private void inherit(SlotRegister former, SlotNotes notes) throws IOException {
    Map<String, String> lost = new TreeMap<>();
    former.slots().stream()
        .filter(name -> !UserSlot.isIn(notes.slots(), name) && !notes.invalidated().contains(name))
        .forEach(name -> lost.put(name, UNSEEN));
    former.lost().forEach(name -> lost.put(name, EARLIER));
    lost.keySet().removeAll(warnings.lost().keySet());
    warnings.recordLost(lost);
  }

  /**
   * Removes from the lost slots those that this node had never seen, and that a returning former
   * primary has since recreated here. Such a slot begins before this timeline, unlike one that a
   * client has created here.
   */
  private void forgetHandedOver(SqlSession own) throws JobFailed, IOException {
    Map<String, String> lost = warnings.lost();
    if (lost.containsValue(UNSEEN)) {
      warnings.forgetLost(
          own
              .rows(
                  "SELECT slot_name FROM pg_replication_slots WHERE restart_lsn <= ?",
                  TimelineHistory.ofPrimary(own).begin().orElse(Lsn.ZERO))
              .stream()
              .map(List::getFirst)
              .filter(name -> UNSEEN.equals(lost.get(name)))
              .toList());
    }
  }

  void asStandby() {
    hasInherited = false;
  }

  /**
   * Stops reporting the lost slots that the new primary also reports, so that the operator has to
   * dismiss them only once.
   */
  void leaveTo(NodeId primary, SqlSession there) throws JobFailed, IOException {
    if (!warnings.lost().isEmpty()) {
      warnings.forgetLost(
          SlotRegister.read(there)
              .filter(register -> register.writer().equals(primary.name()))
              .map(SlotRegister::lost)
              .orElse(List.of()));
    }
  }
}
