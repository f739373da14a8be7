package dev.regent.protocol.message;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessPlan;
import java.util.List;
import java.util.Optional;

/**
 * The part of an Instruction that concerns the WAL that a witness keeps in its WAL store.
 *
 * @param counted the store on which acknowledged commits depend, if this node sends WAL to it or
 *     must fetch WAL from it
 * @param relay present if this node sends its WAL to the witness; it is the promotion that made
 *     this node the primary. If it is empty, the node fetches the WAL of the {@code counted} store
 *     during a failover, once it has disconnected its WAL receiver and told the leader its WAL
 *     position (N5).
 * @param synchronous the data nodes in the synchronous set
 * @param keptFor the standbys for which the store keeps all WAL that they still lack (N9)
 * @param formerWriter the earlier fencing token whose store the relay may continue (N11)
 */
public record WitnessOrder(
    WitnessPlan plan,
    String host,
    Optional<StoreMark> counted,
    Optional<Promotion> relay,
    List<NodeId> synchronous,
    List<NodeId> keptFor,
    Optional<Token> formerWriter) {
  public Endpoint endpoint() {
    return new Endpoint(host, plan.port());
  }
}
