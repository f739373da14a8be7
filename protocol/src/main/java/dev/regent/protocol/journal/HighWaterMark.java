package dev.regent.protocol.journal;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;

/**
 * A record of a voter's progress that is kept outside its journal, to detect a rollback of the
 * journal (L6).
 *
 * <p>The mark is written after the journal, and before the voter sends a message that depends on
 * the write. It is therefore never ahead of a journal that has lost nothing. A crash between the
 * two writes leaves the mark behind the journal.
 *
 * @param incarnation the incarnation of the journal that the mark describes; it says nothing about
 *     any other
 * @param promised the highest term promised
 * @param accepted the highest entry accepted
 * @param committed the highest entry that the voter knew to be committed
 */
public record HighWaterMark(
    Incarnation incarnation, Term promised, Revision accepted, Revision committed) {}
