package dev.regent.controller.voter;

import dev.regent.protocol.journal.JournalEvent;
import java.util.List;

/**
 * The result of one input. The caller performs {@code early} immediately, writes {@code persist}
 * durably and in order, switches to the state {@code next}, and then performs {@code effects} in
 * order.
 *
 * <p>If persisting fails, only {@code early} has happened, and the voter restarts from its journal.
 *
 * @param early the Accept messages in which a leader proposes an entry to the other voters. They
 *     need not wait for the leader's own disk: a leader that crashes before it has stored the entry
 *     never resumes its term (L1), so it cannot propose something else under the same revision. A
 *     commit therefore waits for one fsync instead of two.
 */
public record VoterStep(
    VoterState next, List<JournalEvent> persist, List<Effect> early, List<Effect> effects) {}
