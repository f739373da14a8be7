package dev.regent.controller.actor.voter;

import dev.regent.controller.journal.AcknowledgedWalStore;
import dev.regent.controller.journal.HighWaterMarkStore;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.MonotonicTime;
import java.time.InstantSource;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Everything that a {@link DatabaseActor} needs to start.
 *
 * @param clock the monotonic clock, which all timeouts and leases use
 * @param wall the wall clock, for display and for scheduled commands
 * @param random generates the ID of a new journal (its incarnation), and the first ID for commands
 *     after each start
 * @param diagnosis describes the journal's condition after a failed read or write
 * @param secondPlace stores the voter's highest term and revisions outside the journal, so that the
 *     voter notices if the journal is rolled back to an older state (L6)
 * @param acknowledged stores how far the acknowledged WAL reaches (A1)
 * @param keeper connects the voter to its keeper, which can extend the voter's lease grant even
 *     while the daemon is not running (G1)
 */
public record DatabaseSetup(
    VoterLogic logic,
    VoterSetup voter,
    Supplier<MonotonicTime> clock,
    InstantSource wall,
    RandomGenerator random,
    Supplier<String> diagnosis,
    HighWaterMarkStore secondPlace,
    AcknowledgedWalStore acknowledged,
    KeeperLink keeper) {}
