package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The other data nodes, which can change while the server runs (M8). This class is thread-safe. */
public final class OtherDataNodes {
  private final NodeId self;
  private volatile Known known;
  private volatile Optional<NodeId> witness = Optional.empty();
  private volatile Optional<NodeId> primary = Optional.empty();

  private volatile Predicate<NodeId> isExcluded = _ -> false;

  /**
   * The current list of peers.
   *
   * @param isCertain whether the list comes from the ledger and not from this node's configuration
   *     file. Only then may Regent drop what it keeps for a node that is not listed, such as its
   *     replication slot.
   */
  record Known(List<Peer> peers, boolean isCertain) {}

  public OtherDataNodes(PostgresSettings settings) {
    this.self = settings.node();
    this.known = new Known(settings.peers(), false);
  }

  public List<Peer> now() {
    return known.peers();
  }

  /**
   * Sets the test for excluded nodes, which are those whose keys an operator has revoked (K6). The
   * test must not block.
   */
  public void excludeIf(Predicate<NodeId> test) {
    isExcluded = test;
  }

  /** Returns those of {@link #now} whose keys an operator has revoked. */
  public List<Peer> excluded() {
    return now().stream().filter(peer -> isExcluded.test(peer.node())).toList();
  }

  public boolean isExcluded(Endpoint server) {
    return excluded().stream().anyMatch(peer -> peer.endpoint().equals(server));
  }

  /** Returns this standby's primary, even if the standby streams from another standby. */
  public Optional<Peer> primary() {
    return now().stream().filter(peer -> primary.equals(Optional.of(peer.node()))).findFirst();
  }

  /** Returns whether this standby's primary is not one of the data nodes. */
  public boolean followsOtherSite() {
    return primary.isPresent() && primary().isEmpty();
  }

  public void follow(NodeId node) {
    primary = Optional.of(node);
  }

  public boolean areCertain() {
    return known.isCertain();
  }

  public int dataNodes() {
    return now().size() + 1;
  }

  /** Stores the ledger's data nodes, and returns whether the peers have changed. */
  public boolean learn(List<DataNodeSettings> dataNodes) {
    List<Peer> peers =
        dataNodes.stream()
            .filter(node -> !node.node().equals(self))
            .map(node -> new Peer(node.node(), node.endpoint()))
            .toList();
    boolean differ = !peers.equals(now());
    known = new Known(peers, true);
    return differ;
  }

  /**
   * Notes the witness to which this node sends its WAL. The relay, which sends that WAL, connects
   * to the local server under the witness's name.
   */
  public void relayTo(Optional<NodeId> node) {
    witness = node;
  }

  /**
   * Returns the names whose WAL senders the agent reports: the other data nodes, and the witness of
   * {@link #relayTo}.
   */
  public List<NodeId> receivers() {
    return Stream.concat(now().stream().map(Peer::node), witness.stream()).toList();
  }
}
