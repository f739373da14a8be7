package dev.regent.controller.actor;

import dev.regent.controller.actor.voter.VoterView;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.state.DatabaseState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Delivers messages to this node's agents. The registered inboxes outlive any actor system. */
final class Agents {
  private final Map<DatabaseName, Consumer<Envelope>> inboxes = new ConcurrentHashMap<>();
  private final Map<DatabaseName, Optional<FormationId>> formations = new ConcurrentHashMap<>();
  private final List<Consumer<byte[]>> clientLists = new CopyOnWriteArrayList<>();

  void onClientList(Consumer<byte[]> receiver) {
    clientLists.add(receiver);
  }

  void deliverClientList(byte[] message) {
    clientLists.forEach(receiver -> receiver.accept(message));
  }

  void register(DatabaseName database, Consumer<Envelope> inbox) {
    inboxes.put(database, inbox);
  }

  /**
   * Records the {@linkplain FormationId formation} of this node's voter, which identifies its
   * ledger. It stays known while the voter restarts.
   */
  void observe(DatabaseName database, VoterView.Snapshot snapshot) {
    switch (snapshot) {
      case VoterView.Snapshot.Up(var voter) ->
          formations.put(database, voter.replica().state().map(DatabaseState::formation));
      case VoterView.Snapshot.Down _ -> formations.putIfAbsent(database, Optional.empty());
    }
  }

  /**
   * Delivers an envelope to its agent. If no agent is registered, the envelope is lost, as on a
   * network.
   */
  void deliver(Envelope envelope) {
    Consumer<Envelope> inbox = inboxes.get(envelope.database());
    if (inbox != null && !mayBeSuperseded(envelope)) {
      inbox.accept(envelope);
    }
  }

  /**
   * Returns whether the envelope may come from an earlier formation of the ledger, which {@code
   * regent recover} has replaced with a new one. An agent must never obey such an envelope (L9).
   * This node does not know its own formation until its voter has read its journal, so all
   * Instructions are dropped until then; the leader repeats them.
   */
  private boolean mayBeSuperseded(Envelope envelope) {
    if (envelope.formation().isEmpty()) {
      return false;
    }
    Optional<FormationId> own = formations.get(envelope.database());
    return own == null
        ? envelope.message() instanceof Instruction
        : own.filter(ours -> ours.supersedes(envelope.formation().get())).isPresent();
  }
}
