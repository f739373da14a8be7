package dev.regent.protocol;

import java.util.Optional;

/**
 * A node of a database as the ledger has it: how the others reach it, and what it is to be (M8).
 *
 * @param cluster where its daemon listens to the other nodes
 * @param http where it answers HTTP
 * @param copy its PostgreSQL; empty for a witness
 * @param votes whether it is to have a vote; whether it has one by now is what the set of voters
 *     says
 * @param leaving it is on its way out: nobody counts on it any more, and it is removed when nobody
 *     needs it (M9)
 * @param tags what a person lets it do; absent until somebody says so
 * @param task what is to be done once to its PostgreSQL; one at a time
 */
public record Member(
    NodeId node,
    Endpoint cluster,
    Endpoint http,
    Optional<Copy> copy,
    boolean votes,
    boolean leaving,
    Optional<NodeTags> tags,
    Optional<NodeTask> task) {

  /**
   * A data node's copy of the database.
   *
   * @param endpoint where clients and the other copies reach this PostgreSQL
   * @param priority decides between candidates that are equally far ahead (S2)
   */
  public record Copy(Endpoint endpoint, int priority) {}

  /** The same node, to have a vote or none. */
  public Member voting(boolean isTo) {
    return new Member(node, cluster, http, copy, isTo, leaving, tags, task);
  }

  public Member leaving(boolean does) {
    return new Member(node, cluster, http, copy, votes, does, tags, task);
  }

  public Member with(NodeTags next) {
    return new Member(node, cluster, http, copy, votes, leaving, Optional.of(next), task);
  }

  public Member with(Optional<NodeTask> next) {
    return new Member(node, cluster, http, copy, votes, leaving, tags, next);
  }

  /** The same member at the addresses of {@code other}. */
  public Member at(Member other) {
    Optional<Copy> moved =
        copy.map(own -> new Copy(other.copy.orElse(own).endpoint(), own.priority()));
    return new Member(node, other.cluster, other.http, moved, votes, leaving, tags, task);
  }

  /** Another priority; a witness has none. */
  public Member withPriority(int priority) {
    return new Member(
        node,
        cluster,
        http,
        copy.map(its -> new Copy(its.endpoint(), priority)),
        votes,
        leaving,
        tags,
        task);
  }
}
