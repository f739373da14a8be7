package dev.regent.protocol.state;

import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;

/**
 * A change to a stricter synchronous set, such as one with fewer members or a higher k, that is
 * under way (S1). PostgreSQL first gets {@code rule} as its synchronous_standby_names, and the
 * primary then reads its WAL position. The ledger moves to {@code target} when the primary reports
 * that it has obeyed the Instruction of the revision {@code plannedAt}, and that enough members are
 * past that position.
 */
public record SyncPlan(Revision plannedAt, SyncRule rule, SyncSet target) {}
