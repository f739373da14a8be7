package dev.regent.protocol.message;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.state.ProfileOrder;
import dev.regent.protocol.state.VoterSet;
import dev.regent.protocol.upgrade.Upgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The whole desired state of a node at one committed revision, and never a single step (L5).
 *
 * <p>Instructions with equal revisions have equal desired states, and a newer Instruction replaces
 * an older one completely.
 *
 * @param receiver the session that must obey it; any other session drops it
 * @param term the term of the sending leader, so that the agent knows which leader it hears (R7)
 * @param voters the voter set in which the holder counts lease acknowledgments (L7)
 * @param ttl the duration of the lease if a lease request names no TTL (V5)
 * @param members all nodes and their addresses; empty while the configuration files define them
 *     (M8)
 * @param task the one-time operation to perform on PostgreSQL now, if any
 * @param serverSettings PostgreSQL's settings for all data nodes; empty until an operator sets some
 * @param profile the named set of timings that an operator has chosen, which overrides those in the
 *     node's configuration file (V8)
 * @param upgrade the latest upgrade of PostgreSQL, unless it ended without having changed the
 *     version
 * @param witness present while a witness keeps WAL
 */
public record Instruction(
    Session receiver,
    Revision revision,
    Term term,
    VoterSet voters,
    Optional<Duration> ttl,
    Desired desired,
    Optional<List<Member>> members,
    Optional<NodeTask> task,
    Optional<ServerSettings> serverSettings,
    Optional<ProfileOrder> profile,
    Optional<Upgrade> upgrade,
    Optional<WitnessOrder> witness)
    implements Message {
  /**
   * Returns this Instruction for an agent that already has its PostgreSQL settings. If those are
   * large, their content is left out, and only their revision is named (M18).
   */
  public Instruction abridged() {
    return serverSettings
        .filter(ServerSettings::isLarge)
        .map(settings -> with(settings.abridged(settings.since())))
        .orElse(this);
  }

  /**
   * Reverses {@link #abridged} by filling in the omitted settings from {@code known}. Returns
   * nothing if {@code known} is not the revision of the settings that was omitted. A complete
   * Instruction is returned as it is.
   */
  public Optional<Instruction> restored(Optional<ServerSettings> known) {
    Optional<ServerSettings> abridged = serverSettings.filter(one -> one.base().isPresent());
    if (abridged.isEmpty()) {
      return Optional.of(this);
    }
    return known
        .filter(source -> source.since().equals(abridged.get().since()))
        .map(source -> with(abridged.get().filledFrom(source)));
  }

  private Instruction with(ServerSettings form) {
    return new Instruction(
        receiver,
        revision,
        term,
        voters,
        ttl,
        desired,
        members,
        task,
        Optional.of(form),
        profile,
        upgrade,
        witness);
  }
}
