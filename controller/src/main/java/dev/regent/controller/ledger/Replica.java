package dev.regent.controller.ledger;

import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Abridgement;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.DatabaseState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one voter keeps on disk: the durable state of layer 1.
 *
 * @param incarnation this life of the journal; absent only before {@code Created}
 * @param promised the highest term promised, and to whom (L1)
 * @param accepted the highest entry accepted (L2)
 * @param confirmed the newest vector confirmed in a formation exchange (L6)
 * @param admitted false for a learner: it stores Accepts and does nothing else (L6); also once the
 *     ledger names another in its place, so that an old copy of it needs a new admission. One that
 *     left stays admitted: an older set may still count it (M5)
 */
public record Replica(
    NodeId self,
    Optional<Incarnation> incarnation,
    Term promised,
    Optional<NodeId> promisedTo,
    Optional<Entry> accepted,
    Optional<Confirmation> confirmed,
    boolean admitted) {

  /** A vector of incarnations confirmed in an exchange. */
  public record Confirmation(long exchange, List<Voter> vector) {}

  /** A replica without a journal. */
  public static Replica blank(NodeId self) {
    return begun(self, Optional.empty());
  }

  private static Replica begun(NodeId self, Optional<Incarnation> incarnation) {
    return new Replica(
        self, incarnation, Term.ZERO, Optional.empty(), Optional.empty(), Optional.empty(), false);
  }

  /** The only change of a replica; total, so that every stored journal can be read back. */
  public Replica apply(JournalEvent event) {
    return switch (event) {
      case JournalEvent.Created created -> begun(self, Optional.of(created.incarnation()));
      case JournalEvent.PromiseMade made ->
          new Replica(
              self,
              incarnation,
              made.term(),
              Optional.of(made.to()),
              accepted,
              confirmed,
              admitted);
      case JournalEvent.EntryAccepted stored -> accepting(restored(stored.entry()));
      case JournalEvent.VectorConfirmed vector ->
          new Replica(
              self,
              incarnation,
              promised,
              promisedTo,
              accepted,
              Optional.of(new Confirmation(vector.exchange(), vector.vector())),
              admitted);
      case JournalEvent.Admitted now ->
          new Replica(self, incarnation, promised, promisedTo, accepted, confirmed, true);
    };
  }

  /** The form in which {@code event} is stored after the events that led to this replica (M18). */
  public JournalEvent abridged(JournalEvent event) {
    return event instanceof JournalEvent.EntryAccepted(var entry)
        ? new JournalEvent.EntryAccepted(Abridgement.abridge(entry, settings()))
        : event;
  }

  private Entry restored(Entry entry) {
    Optional<Entry> whole = Abridgement.restore(entry, settings());
    Invariants.require(whole.isPresent(), "M18: the journal has the settings of each entry");
    return whole.orElseThrow();
  }

  /** PostgreSQL's settings in the accepted entry. */
  public ServerSettings settings() {
    return accepted.map(Entry::settings).orElse(ServerSettings.NONE);
  }

  private Replica accepting(Entry entry) {
    boolean raises = entry.revision().term().isAbove(promised);
    return new Replica(
        self,
        incarnation,
        raises ? entry.revision().term() : promised,
        raises ? Optional.empty() : promisedTo,
        Optional.of(entry),
        confirmed,
        admitted && (isNamedBy(entry) || entry.state().voters().hasLeft(signature())));
  }

  /** This voter as it signs its votes. */
  public Voter signature() {
    return new Voter(self, incarnation.orElseThrow(), "");
  }

  public Optional<DatabaseState> state() {
    return accepted.map(Entry::state);
  }

  /** The mode in force; {@code configured} until there is a formation. */
  public ProtectionMode mode(ProtectionMode configured) {
    return state().map(DatabaseState::mode).orElse(configured);
  }

  /** How many standbys are to confirm each write; {@code configured} until it is ordered (M12). */
  public int confirmations(int configured) {
    return state().map(state -> state.wantedConfirmations(configured)).orElse(configured);
  }

  /** The maximum TTL of the formation (V1, V3); {@code configured} where none is recorded. */
  public Duration ttl(Duration configured) {
    return state().flatMap(DatabaseState::ttl).orElse(configured);
  }

  public Revision acceptedRevision() {
    return accepted.map(Entry::revision).orElse(Revision.NONE);
  }

  public boolean isFormed() {
    return accepted.isPresent();
  }

  /** L6: votes only while admitted and while the accepted state names this incarnation. */
  public boolean isVoter() {
    return admitted && isNamed();
  }

  /** M5: promises and acks, though only sets that name it count it. */
  public boolean isElector() {
    return admitted && (isNamed() || hasLeft());
  }

  /** Whether this life of the journal was a voter and is none any more. */
  public boolean hasLeft() {
    return incarnation.isPresent()
        && state().filter(state -> state.voters().hasLeft(signature())).isPresent();
  }

  /** Whether the accepted state names this incarnation. */
  public boolean isNamed() {
    return accepted.isPresent() && isNamedBy(accepted.get());
  }

  private boolean isNamedBy(Entry entry) {
    return incarnation.isPresent() && entry.state().voters().names(signature());
  }

  /** Whether the mark is of this life of the journal; one of another says nothing of it. */
  public boolean isOfLife(HighWaterMark mark) {
    return incarnation.filter(mark.incarnation()::equals).isPresent();
  }

  /** L6: whether this journal went back: an older copy was restored, or its end was lost. */
  public boolean hasForgotten(HighWaterMark mark) {
    return mark.promised().isAbove(promised) || mark.accepted().isAbove(acceptedRevision());
  }
}
