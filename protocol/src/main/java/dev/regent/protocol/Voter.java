package dev.regent.protocol;

/**
 * A node that votes. It does so only while the ledger's voter set names its {@link Incarnation}
 * (L6).
 *
 * @param machine the machine on which the journal was created. It shows whether a node with a new
 *     journal is still the same machine, and is not part of the voter's identity.
 */
public record Voter(NodeId node, Incarnation incarnation, String machine) {
  /** Returns whether both voters are the same incarnation of the same node. */
  public boolean isSame(Voter other) {
    return node.equals(other.node) && incarnation.equals(other.incarnation);
  }
}
