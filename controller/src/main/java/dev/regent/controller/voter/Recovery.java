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
   * Starts the voter. The {@link HighWaterMark} is a record, stored outside the journal, of the
   * highest term that the voter has promised and the newest entry that it has accepted. A journal
   * that is behind the mark has lost a promise or an entry. The voter then starts a new journal, as
   * if the old one were lost, and does not vote until the others admit it again.
   *
   * <p>Otherwise writes could be lost. Suppose that the standby is offline, and the witness accepts
   * the entry that lets the primary commit alone (k = 0). Then an older copy of the witness's
   * journal is restored, and the primary dies. The witness and the returning standby form a
   * majority that does not know of that entry. They would promote the standby without the writes
   * that the primary acknowledged alone.
   */
  static void begin(Turn turn, VoterInput.Recovered recovered) {
    turn.become(turn.observations().with(recovered.acknowledged()));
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
   * Warns if a voter's whole state directory has been rolled back. That voter cannot detect this
   * itself, because its high-water mark was rolled back too. The leader detects it when the answer
   * to a heartbeat names an older entry than the voter had reported before that heartbeat was sent.
   * The voter keeps voting, because it receives the newest entry again immediately.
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
