package dev.regent.protocol;

import java.util.Optional;

/**
 * The ledger's record of one node of a database cluster: its addresses and its intended role (M8).
 *
 * @param cluster the address on which its daemon listens for the other nodes
 * @param http the address of its HTTP API
 * @param copy its PostgreSQL server; empty for a witness
 * @param votes whether the node should have a vote. The voter set says whether it has one yet.
 * @param leaving whether the node is being removed. The cluster stops relying on it, and removes it
 *     once it is no longer needed (M9).
 * @param tags the operator's restrictions on the node; empty until some are set
 * @param task the pending one-time operation on its PostgreSQL server
 * @param zone the group of machines that can fail together with the node; empty if that is unknown
 *     (Z1)
 */
public record Member(
    NodeId node,
    Endpoint cluster,
    Endpoint http,
    Optional<Copy> copy,
    boolean votes,
    boolean leaving,
    Optional<NodeTags> tags,
    Optional<NodeTask> task,
    Optional<Zone> zone) {

  /**
   * A data node's copy of the database.
   *
   * @param endpoint the address at which clients and the other data nodes reach the server
   * @param priority decides between candidates that have the same WAL position (S2)
   */
  public record Copy(Endpoint endpoint, int priority) {}

  /** Returns this member with or without an intended vote. */
  public Member voting(boolean isTo) {
    return new Member(node, cluster, http, copy, isTo, leaving, tags, task, zone);
  }

  public Member leaving(boolean does) {
    return new Member(node, cluster, http, copy, votes, does, tags, task, zone);
  }

  public Member with(NodeTags next) {
    return new Member(node, cluster, http, copy, votes, leaving, Optional.of(next), task, zone);
  }

  public Member with(Optional<NodeTask> next) {
    return new Member(node, cluster, http, copy, votes, leaving, tags, next, zone);
  }

  /** Returns this member in another zone, or in none. */
  public Member in(Optional<Zone> next) {
    return new Member(node, cluster, http, copy, votes, leaving, tags, task, next);
  }

  /** Returns this member with the addresses of {@code other}. */
  public Member at(Member other) {
    Optional<Copy> moved =
        copy.map(own -> new Copy(other.copy.orElse(own).endpoint(), own.priority()));
    return new Member(node, other.cluster, other.http, moved, votes, leaving, tags, task, zone);
  }

  /** Returns this member with another priority. A witness has none, and stays unchanged. */
  public Member withPriority(int priority) {
    return new Member(
        node,
        cluster,
        http,
        copy.map(its -> new Copy(its.endpoint(), priority)),
        votes,
        leaving,
        tags,
        task,
        zone);
  }
}
