package dev.regent.agent.engine;

import dev.regent.protocol.Revision;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.witness.RelayReport;
import java.util.List;
import java.util.Optional;

/**
 * What a look at the server and its directory gave.
 *
 * @param postgres the server
 * @param cut the revision of the durable cut marker, if there is one and no receiver runs that is
 *     about to connect (S2)
 * @param directoryIntact false once a rewind or rebuild of the directory began, until it was
 *     completed (the marker is written first, S2)
 * @param acceptsClients whether pg_hba admits clients at the moment
 * @param awaitsDisk a primary's process waits until WAL is written or synced
 * @param warnings what a person should mend
 * @param recovery how much recovery has done so far, in whatever unit: it advanced when the number
 *     is another than at the look before. Empty when it has nothing left to do, or none runs
 * @param appliesFirst a delayed standby asks for more WAL only when it has applied what is here
 * @param copying how a copy gets on that a job is making
 * @param relay the state of this primary's stream to the witness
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
    Optional<RelayReport> relay) {

  public Observation {
    warnings = List.copyOf(warnings);
  }

  /** A look at a server that does not wait for its disk, with nothing to mend. */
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
        Optional.empty());
  }

  /** The same look, and how much recovery has done. */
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
        relay);
  }

  /** The same look, understood otherwise. */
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
        relay);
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
        relay);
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
        report);
  }
}
