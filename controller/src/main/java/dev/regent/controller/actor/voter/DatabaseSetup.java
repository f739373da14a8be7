package dev.regent.controller.actor.voter;

import dev.regent.controller.journal.HighWaterMarkStore;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.MonotonicTime;
import java.time.InstantSource;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a {@link DatabaseActor} is given.
 *
 * @param clock for everything that is decided
 * @param wall for people only
 * @param random draws a new journal's incarnation, and where this life's question numbers begin
 * @param diagnosis what to say of the journal when a write to it failed
 * @param secondPlace remembers how far the voter had come (L6)
 * @param keeper extends the voter's grant while the daemon is away (G1)
 */
public record DatabaseSetup(
    VoterLogic logic,
    VoterSetup voter,
    Supplier<MonotonicTime> clock,
    InstantSource wall,
    RandomGenerator random,
    Supplier<String> diagnosis,
    HighWaterMarkStore secondPlace,
    KeeperLink keeper) {}
