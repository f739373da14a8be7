package dev.regent.agent.service.pooler.budget;

import dev.regent.protocol.pooler.PoolerPort;
import java.util.function.ToIntFunction;

/**
 * One machine's share of a server's connections.
 *
 * @param poolSize the most connections for one port, role and database
 * @param connections the most connections for all ports, roles and databases together
 */
public record Share(int poolSize, int connections) {
  /**
   * A port cannot serve without one connection for looking up password verifiers and one for its
   * clients.
   */
  private static final int FEWEST = 2;

  /**
   * Returns the share in which each port has room for one full pool, and for one connection that
   * looks up password verifiers.
   */
  public static Share ofOnePool(int poolSize) {
    return new Share(poolSize, (poolSize + 1) * PoolerPort.values().length);
  }

  /**
   * Returns how many connections a port may have, given those that each port has now. The session
   * port gets at most half of the share, because its clients cannot be made to give their
   * connections back. Each of the other two ports is entitled to half of the rest, and may borrow
   * what the other one does not use.
   */
  public int allowance(PoolerPort port, ToIntFunction<PoolerPort> inUse) {
    int rest = connections - Math.min(connections / 2, inUse.applyAsInt(PoolerPort.SESSION));
    int allowed =
        switch (port) {
          case SESSION -> connections / 2;
          case TRANSACTION -> Math.max(rest / 2, rest - inUse.applyAsInt(PoolerPort.READ));
          case READ -> Math.max(rest / 2, rest - inUse.applyAsInt(PoolerPort.TRANSACTION));
        };
    return Math.max(FEWEST, allowed);
  }
}
