package dev.regent.agent.engine;

import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.Step;
import dev.regent.protocol.wal.WalHistory;
import dev.regent.protocol.witness.RelayReport;
import java.util.List;
import java.util.Optional;

/**
 * The result of probing the server and its data directory.
 *
 * @param postgres the state of the server
 * @param cut the revision at which this standby stopped its WAL receiver and promised to follow no
 *     older primary (S2; see {@link Job.Cut}). It is empty if no such promise is on disk, or if a
 *     WAL receiver may be about to connect.
 * @param directoryIntact false from the start of a rewind or reinitialization until its completion.
 *     A marker file records this before the directory is changed (S2).
 * @param acceptsClients whether the {@code pg_hba.conf} rules currently admit clients
 * @param awaitsDisk whether a process of the primary is waiting for WAL to be written or synced
 * @param warnings problems that an operator should fix
 * @param recovery a measure of the progress of recovery, in any unit. Recovery has advanced if it
 *     differs from the previous probe's. It is empty if no recovery runs or nothing is left to do.
 * @param appliesFirst whether this is a delayed standby that requests more WAL only after it has
 *     applied what it has
 * @param copying the progress of a copy of the data directory that a job is making
 * @param relay the state of this primary's stream of WAL to the witness
 * @param step the progress of a recovery, a rewind or a copy, for the status
 * @param archivedTimeline the highest timeline that this node has found in the WAL archive (S5)
 * @param history the origin of the WAL of a server that answers (A1)
 */
public record Observation(
    PostgresView postgres,
    Optional<Revision> cut,
    boolean directoryIntact,
    boolean acceptsClients,
    boolean awaitsDisk,
    List<NodeReport.Warning> warnings,
    Optional<Long> recovery,
    boolean appliesFirst,
    Optional<NodeReport.Copying> copying,
    Optional<RelayReport> relay,
    Optional<Step> step,
    Optional<TimelineId> archivedTimeline,
    Optional<WalHistory> history) {

  public Observation {
    warnings = List.copyOf(warnings);
  }

  /** Describes a server that is not waiting for its disk and has no warnings. */
  public Observation(
      PostgresView postgres,
      Optional<Revision> cut,
      boolean directoryIntact,
      boolean acceptsClients) {
    this(
        postgres,
        cut,
        directoryIntact,
        acceptsClients,
        false,
        List.of(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns this observation with the progress of recovery. */
  public Observation recovering(long done) {
    return new Observation(
        postgres,
        cut,
        directoryIntact,
        acceptsClients,
        awaitsDisk,
        warnings,
        Optional.of(done),
        appliesFirst,
        copying,
        relay,
        step,
        archivedTimeline,
        history);
  }

  /** Returns this observation with another view of the server. */
  public Observation with(PostgresView other) {
    return new Observation(
        other,
        cut,
        directoryIntact,
        acceptsClients,
        awaitsDisk,
        warnings,
        recovery,
        appliesFirst,
        copying,
        relay,
        step,
        archivedTimeline,
        history);
  }

  /** Returns this observation without what only held for a standby. The warnings still hold. */
  public Observation promoted(PostgresView primary) {
    return new Observation(
        primary,
        Optional.empty(),
        directoryIntact,
        false,
        false,
        warnings,
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        archivedTimeline,
        Optional.empty());
  }

  public Observation opened() {
    return new Observation(
        postgres,
        cut,
        directoryIntact,
        true,
        awaitsDisk,
        warnings,
        recovery,
        appliesFirst,
        copying,
        relay,
        step,
        archivedTimeline,
        history);
  }

  public Observation relaying(Optional<RelayReport> report) {
    return new Observation(
        postgres,
        cut,
        directoryIntact,
        acceptsClients,
        awaitsDisk,
        warnings,
        recovery,
        appliesFirst,
        copying,
        report,
        step,
        archivedTimeline,
        history);
  }

  /** Returns this observation with the origin of the server's WAL. */
  public Observation withHistory(Optional<WalHistory> known) {
    return new Observation(
        postgres,
        cut,
        directoryIntact,
        acceptsClients,
        awaitsDisk,
        warnings,
        recovery,
        appliesFirst,
        copying,
        relay,
        step,
        archivedTimeline,
        known);
  }
}
