package dev.regent.controller.actor;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.controller.actor.transport.SenderProofs;
import dev.regent.controller.actor.voter.DatabaseSetup;
import dev.regent.controller.actor.voter.VoterLogic;
import dev.regent.controller.journal.AcknowledgedWalFile;
import dev.regent.controller.journal.MarkFile;
import dev.regent.controller.voter.VoterSetup;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.SenderProof;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The parts that outlive a node's actor systems, and from which each new one is built. */
record SharedParts(
    ClusterSetup given,
    Agents agents,
    Views views,
    AddressBook addresses,
    AtomicLong tlsConnections,
    Optional<SenderProofs> proofs,
    Map<DatabaseName, VoterLogic> logic) {
  static SharedParts of(ClusterSetup given) {
    Views views = new Views();
    AddressBook addresses = new AddressBook(given.cluster(), given.latest());
    Agents agents = new Agents();
    Map<DatabaseName, VoterLogic> logic = new HashMap<>();
    for (DatabaseSettings database : given.cluster().databases()) {
      logic.put(database.name(), VoterLogic.core(Optional.of(given.clock().get())));
      views.of(database.name()).subscribe(addresses.reader());
      views.of(database.name()).subscribe(snapshot -> agents.observe(database.name(), snapshot));
    }
    Optional<SenderProofs> proofs = given.tls().map(tls -> new SenderProofs(given.self(), tls));
    return new SharedParts(
        given, agents, views, addresses, new AtomicLong(), proofs, Map.copyOf(logic));
  }

  /**
   * Returns this node's {@link SenderProof} for the peer at this address. A proof is a signature
   * that shows one particular receiver that a message comes from this node. It is made for the node
   * whose key the peer must present in the TLS handshake, and not for the node to which the message
   * is addressed. The two can differ, because a compromised witness can change the addresses in the
   * ledger. If the proof were made for the addressee, the witness could obtain another node's
   * proof, and use it to impersonate this node.
   */
  Optional<SenderProof> proofFor(Endpoint address) {
    return proofs.flatMap(own -> addresses.owner(given.latest().get(), address).map(own::to));
  }

  ClusterSettings cluster() {
    return given.cluster();
  }

  NodeId self() {
    return given.self();
  }

  DatabaseSetup setup(DatabaseSettings database) {
    VoterSetup voter =
        new VoterSetup(
            self(),
            database,
            cluster().lease(),
            cluster().election(),
            database.votersInOrder(),
            given.settingsHash(),
            given.machine(),
            cluster().members(database),
            Optional.empty());
    Path directory = given.state().resolve(database.name().name());
    return new DatabaseSetup(
        Objects.requireNonNull(logic.get(database.name())),
        voter,
        given.clock(),
        given.wall(),
        given.random(),
        given.journal()::diagnosis,
        new MarkFile(directory),
        new AcknowledgedWalFile(directory),
        given.keepers().apply(database.name()));
  }
}
