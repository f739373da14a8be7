package dev.regent.controller.voter;

import dev.regent.protocol.Command;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.message.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Everything that can happen to a voter. */
public sealed interface VoterInput {
  /**
   * The journal was read. First input of each life.
   *
   * @param fresh the incarnation to use if the journal begins anew; drawn at random by the shell
   * @param mark what the second place says (L6); none yet where an older release ran
   */
  record Recovered(Incarnation fresh, Optional<HighWaterMark> mark) implements VoterInput {}

  /** A message arrived. */
  record Received(Envelope envelope) implements VoterInput {}

  /** The time of {@link VoterRules#nextWake} has come, or passed. */
  record Wake() implements VoterInput {}

  /** A person's command, given to this node; answered by {@link Effect.Answer}. */
  record Asked(long id, Command command) implements VoterInput {}

  /** Akka's opinion of who is reachable: only a hint for who should stand for leader. */
  record Reachable(List<NodeId> nodes) implements VoterInput {}

  /**
   * A check of this node's own found something to mend, or nothing any more.
   *
   * @param code of the check, as {@link dev.regent.protocol.report.NodeReport.Warning} has it
   */
  record Found(String code, Optional<String> message) implements VoterInput {}

  /** The last persist took this long; a leader blocked for an election timeout stops (L8). */
  record PersistTook(Duration duration) implements VoterInput {}
}
