package dev.regent.controller.voter;

import dev.regent.controller.role.view.Membership;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** An event to which a voter reacts. */
public sealed interface VoterInput {
  /**
   * The journal has been read. This is the first input after each start.
   *
   * @param fresh the random incarnation to use if the voter starts a new journal
   * @param mark how far the journal had come according to a separate file, which reveals a journal
   *     that has been rolled back (L6). It is absent if an older release ran last.
   * @param acknowledged what the voter has stored about the acknowledged WAL (A1)
   */
  record Recovered(Incarnation fresh, Optional<HighWaterMark> mark, AcknowledgedWal acknowledged)
      implements VoterInput {}

  /** A message has arrived. */
  record Received(Envelope envelope) implements VoterInput {}

  /** The time returned by {@link VoterRules#nextWake} has been reached. */
  record Wake() implements VoterInput {}

  /** An operator gave this node a command. It is answered with {@link Effect.Answer}. */
  record Asked(long id, Command command) implements VoterInput {}

  /**
   * Akka Cluster's view of the daemons has changed. It affects only the timing of decisions (R8,
   * G6).
   */
  record MembershipChanged(Map<NodeId, Membership.State> view) implements VoterInput {}

  /**
   * A local check has found a problem, or no longer finds it.
   *
   * @param code the code of the {@link dev.regent.protocol.report.NodeReport.Warning}
   */
  record Found(WarningCode code, Optional<String> message) implements VoterInput {}

  /**
   * Reports how long the last persist took. A leader that was blocked for an election timeout stops
   * leading (L8).
   */
  record PersistTook(Duration duration) implements VoterInput {}
}
