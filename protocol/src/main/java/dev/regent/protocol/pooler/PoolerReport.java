package dev.regent.protocol.pooler;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.text.Limit;
import java.util.List;
import java.util.Optional;

/**
 * A data node's report on the managed pooler. No decision about roles depends on it.
 *
 * @param admitsPoolers whether the node's PostgreSQL is set up for the logins of poolers
 * @param drainRequest present while the node is about to stop its PostgreSQL, and wants all poolers
 *     to finish their transactions on that server. Each request has a new number.
 * @param ports the node's PgBouncer processes that answer
 * @param machines the poolers of the application machines, which are not nodes. Only the primary
 *     reports them.
 * @param verdict whether clients should use this pooler; empty if the node runs release 0.4.0 or
 *     older
 * @param address whether this node holds, or can take, the pooler's virtual IP address (E1); empty
 *     if none is configured, or until the node's first check of it
 */
public record PoolerReport(
    boolean admitsPoolers,
    Optional<Long> drainRequest,
    @Limit(items = 3) List<Port> ports,
    @Limit(items = PoolerReport.MOST_MACHINES) List<Machine> machines,
    Optional<PoolerVerdict> verdict,
    Optional<AddressReport> address) {
  public static final int MOST_MACHINES = 32;

  public PoolerReport with(Optional<AddressReport> part) {
    return new PoolerReport(admitsPoolers, drainRequest, ports, machines, verdict, part);
  }

  /** The pooler of an application machine, with the load of all its ports. */
  public record Machine(@Limit(bytes = Limit.CODE_BYTES) String name, State state, Load load) {}

  /** The state of a pooler. It is unknown while its machine does not report. */
  public enum State {
    SERVING,
    PAUSED,
    DOWN,
    UNKNOWN
  }

  /**
   * One PgBouncer process.
   *
   * @param target the node to which it sends statements
   * @param answered the number of the {@code drainRequest} that it has acted on
   * @param blocker a transaction that is still open on the node that made that request
   * @param refusal present while no client can log in
   */
  public record Port(
      PoolerPort kind,
      NodeId target,
      boolean paused,
      Load load,
      Optional<Long> answered,
      Optional<String> blocker,
      Optional<Refusal> refusal) {}

  /** Why no client can log in to a PgBouncer process that is running. */
  public enum Refusal {
    /** No pg_hba.conf rule that PgBouncer can enforce admits a client. */
    NO_RULE,

    /** The process has not been able to log in to its server. */
    NO_SERVER
  }

  /**
   * The connections of one PgBouncer process.
   *
   * @param clients all clients, including those that are {@code waiting} for a server connection
   */
  public record Load(int clients, int waiting, long longestWaitMillis, int servers) {
    public static final Load NONE = new Load(0, 0, 0, 0);
  }
}
