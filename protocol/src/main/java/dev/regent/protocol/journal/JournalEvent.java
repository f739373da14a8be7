package dev.regent.protocol.journal;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import java.util.List;

/**
 * The events that a voter stores in its journal. Each is stored before any message that depends on
 * it is sent.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "journal")
@JsonSubTypes({
  @JsonSubTypes.Type(value = JournalEvent.Created.class, name = "created"),
  @JsonSubTypes.Type(value = JournalEvent.PromiseMade.class, name = "promise-made"),
  @JsonSubTypes.Type(value = JournalEvent.EntryAccepted.class, name = "entry-accepted"),
  @JsonSubTypes.Type(value = JournalEvent.VectorConfirmed.class, name = "vector-confirmed"),
  @JsonSubTypes.Type(value = JournalEvent.Admitted.class, name = "admitted")
})
public sealed interface JournalEvent {
  /**
   * The journal was created, or starts over because it was found to be rolled back. Earlier events
   * no longer count, and the incarnation identifies the journal's new lifetime (L6).
   */
  record Created(Incarnation incarnation) implements JournalEvent {}

  /**
   * The voter promised a candidate to accept no more entries of a term lower than {@code term}. A
   * candidate also makes this promise to itself, before it asks the other voters (L1).
   */
  record PromiseMade(Term term, NodeId to) implements JournalEvent {}

  /**
   * The voter accepted an entry, which also counts as a promise of the entry's term (L2). In the
   * journal, the entry may omit large settings that can be restored from the entry that was
   * accepted before it (M18).
   */
  record EntryAccepted(Entry entry) implements JournalEvent {}

  /**
   * While the cluster was being formed, this voter confirmed the list of all voters with their
   * incarnations (L6).
   *
   * @param exchange the number of the attempt to form the cluster
   */
  record VectorConfirmed(long exchange, List<Voter> vector) implements JournalEvent {}

  /**
   * The leader reported that it has committed the ledger entry that lists this node as a voter with
   * this journal's incarnation. The node may vote from then on (L6).
   */
  record Admitted() implements JournalEvent {}
}
