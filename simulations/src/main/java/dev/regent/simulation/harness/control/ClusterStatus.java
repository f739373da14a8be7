package dev.regent.simulation.harness.control;

import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The status that the cluster reports.
 *
 * @param primary the primary according to the ledger
 * @param leader the consensus leader, which need not be the primary
 * @param dataNodes the data nodes according to the ledger, without those that run but have not been
 *     added yet
 * @param voters the voters, including witnesses
 * @param missing the reasons why the cluster is not redundant, as sentences
 * @param unsettled a sentence for each voter that has not reported, or that started too recently to
 *     declare a primary silent (V3); while there are any, a failover takes longer than usual
 */
public record ClusterStatus(
    Optional<NodeId> primary,
    Optional<NodeId> leader,
    List<NodeId> dataNodes,
    List<NodeId> voters,
    String phase,
    boolean redundant,
    List<String> missing,
    List<String> unsettled) {
  public ClusterStatus {
    dataNodes = List.copyOf(dataNodes);
    voters = List.copyOf(voters);
    missing = List.copyOf(missing);
    unsettled = List.copyOf(unsettled);
  }
}
