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
 * The part of the ledger that one voter keeps on disk.
 *
 * @param incarnation identifies this journal. It is absent only before the {@code Created} event.
 * @param promised the term below which the voter has promised to accept no entry (L1)
 * @param promisedTo the candidate to which the voter made that promise; empty if the term comes
 *     from an accepted entry instead
 * @param accepted the highest entry that the voter has accepted (L2)
 * @param confirmed the newest list of founding voters that it confirmed while the ledger was being
 *     formed (L6)
 * @param admitted false for a learner, which only stores entries (L6). It also becomes false when
 *     the ledger replaces this incarnation with another, so that an old copy of the journal cannot
 *     vote. A voter that was removed stays admitted, because an older voter set may still count it
 *     (M5).
 */
public record Replica(
    NodeId self,
    Optional<Incarnation> incarnation,
    Term promised,
    Optional<NodeId> promisedTo,
    Optional<Entry> accepted,
    Optional<Confirmation> confirmed,
    boolean admitted) {

  /**
   * The founding voters, with their incarnations, that this voter confirmed in one attempt ({@code
   * exchange}) to form the ledger.
   */
  public record Confirmation(long exchange, List<Voter> vector) {}

  /** Returns a replica that has no journal yet. */
  public static Replica blank(NodeId self) {
    return begun(self, Optional.empty());
  }

  private static Replica begun(NodeId self, Optional<Incarnation> incarnation) {
    return new Replica(
        self, incarnation, Term.ZERO, Optional.empty(), Optional.empty(), Optional.empty(), false);
  }

  /**
   * Applies a journal event, which is the only way to change a replica. It accepts every event in
   * every state, so that any stored journal can be replayed.
   */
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

  /**
   * Returns {@code event} in the form in which it is appended to the journal. An entry's PostgreSQL
   * settings can be large, so those that this replica already has are left out (M18).
   */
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

  /** Returns the node and the incarnation that identify this voter in its answers. */
  public Voter signature() {
    return new Voter(self, incarnation.orElseThrow(), "");
  }

  public Optional<DatabaseState> state() {
    return accepted.map(Entry::state);
  }

  /** Returns the mode in force, or {@code configured} before the formation. */
  public ProtectionMode mode(ProtectionMode configured) {
    return state().map(DatabaseState::mode).orElse(configured);
  }

  /**
   * Returns how many standbys should confirm each write. This is {@code configured} until an
   * operator sets the number (M12).
   */
  public int confirmations(int configured) {
    return state().map(state -> state.wantedConfirmations(configured)).orElse(configured);
  }

  /** Returns the ledger's maximum TTL (V1, V3), or {@code configured} if it records none. */
  public Duration ttl(Duration configured) {
    return state().flatMap(DatabaseState::ttl).orElse(configured);
  }

  public Revision acceptedRevision() {
    return accepted.map(Entry::revision).orElse(Revision.NONE);
  }

  public boolean isFormed() {
    return accepted.isPresent();
  }

  /**
   * Returns whether this replica votes: it is admitted, and its state names its incarnation (L6).
   */
  public boolean isVoter() {
    return admitted && isNamed();
  }

  /**
   * Returns whether this replica makes promises and acknowledges entries. A removed voter still
   * does, but its answers count only in the older voter sets that name it (M5).
   */
  public boolean isElector() {
    return admitted && (isNamed() || hasLeft());
  }

  /** Returns whether this incarnation was a voter and has been removed. */
  public boolean hasLeft() {
    return incarnation.isPresent()
        && state().filter(state -> state.voters().hasLeft(signature())).isPresent();
  }

  /** Returns whether the accepted state names this incarnation as a voter. */
  public boolean isNamed() {
    return accepted.isPresent() && isNamedBy(accepted.get());
  }

  private boolean isNamedBy(Entry entry) {
    return incarnation.isPresent() && entry.state().voters().names(signature());
  }

  /**
   * Returns whether the high-water mark belongs to this incarnation. The mark records the voter's
   * highest promise and entry outside the journal, so that a rollback of the journal can be
   * detected. The mark of any other incarnation is irrelevant.
   */
  public boolean isOfLife(HighWaterMark mark) {
    return incarnation.filter(mark.incarnation()::equals).isPresent();
  }

  /**
   * Returns whether the journal is behind its high-water mark, because an older copy of the journal
   * was restored or its end was lost (L6).
   */
  public boolean hasForgotten(HighWaterMark mark) {
    return mark.promised().isAbove(promised) || mark.accepted().isAbove(acceptedRevision());
  }
}
