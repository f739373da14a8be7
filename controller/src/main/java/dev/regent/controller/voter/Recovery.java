package dev.regent.controller.voter;

import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.WarningCode;
import java.util.Optional;

/** Starts a voter from its journal, and detects a journal that has been rolled back (L6). */
final class Recovery {
  private Recovery() {}

  /**
   * Starts the voter. If its journal is behind the {@link HighWaterMark}, which is stored outside
   * the journal, it has lost a promise or an entry. The voter then starts a new journal, as if the
   * old one were lost.
   *
   * <p>Otherwise writes could be lost. Suppose that the witness w acknowledges k = 0, an older copy
   * of its journal is restored, and the primary dies. Together with the standby b, which was
   * offline, w would promote b without the writes that the primary acknowledged alone.
   */
  static void begin(Turn turn, VoterInput.Recovered recovered) {
    Replica replica = turn.replica();
    Optional<HighWaterMark> mark = recovered.mark().filter(replica::isOfLife);
    mark.ifPresent(known -> turn.keep(turn.upkeep().knowing(known.committed())));
    Optional<HighWaterMark> ahead = mark.filter(replica::hasForgotten);
    ahead.ifPresent(known -> turn.warn(WarningCode.JOURNAL_WENT_BACK, wentBack(replica, known)));
    if (replica.incarnation().isEmpty() || ahead.isPresent()) {
      turn.persist(new JournalEvent.Created(recovered.fresh()));
    }
    Formation.announce(turn);
  }

  /** Warns if a new entry's history omits an entry that this voter knows to be committed (I4). */
  static void compare(Turn turn, Entry entry) {
    Revision committed = turn.upkeep().committed();
    if (entry.omits(committed)) {
      turn.warn(
          WarningCode.LEDGER_WENT_BACK,
          ("the ledger went on at %s without entry %s, which was committed: the journals of a"
                  + " majority had gone back. Writes that were acknowledged meanwhile may be lost:"
                  + " check the data that Regent kept beside the data"
                  + " directories before it expires")
              .formatted(entry.revision(), committed));
    }
  }

  /**
   * Warns if a voter's whole state directory has been rolled back, which that voter cannot detect
   * itself. If a heartbeat was sent after the voter reported an entry, the answer must include that
   * entry. The voter keeps voting, because it receives the newest entry again immediately.
   */
  static void compare(Turn turn, Message.BeatReply reply) {
    turn.observations()
        .slot(reply.voter().node())
        .filter(told -> told.what().voter().isSame(reply.voter()))
        .filter(told -> told.what().accepted().isAbove(reply.accepted()))
        .filter(told -> new MonotonicTime(reply.sequence()).isAtLeast(told.at()))
        .ifPresent(told ->
            turn.warn(
                WarningCode.VOTER_WENT_BACK,
                ("the state of voter %s went back from entry %s to %s. Never restore a state"
                        + " directory or a machine from a copy: what it promised is forgotten")
                    .formatted(reply.voter().node(), told.what().accepted(), reply.accepted())));
  }

  private static String wentBack(Replica replica, HighWaterMark mark) {
    return ("the voter's journal went back: it ends with promise %s and entry %s, but had come to"
            + " promise %s and entry %s. An older copy was restored, or its end was lost (never"
            + " copy journal.sqlite without its -wal). It starts empty, and votes again once the"
            + " others have replaced it")
        .formatted(
            replica.promised(), replica.acceptedRevision(), mark.promised(), mark.accepted());
  }
}
