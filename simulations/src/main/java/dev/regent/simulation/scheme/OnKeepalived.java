package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.SchemeHost;

/**
 * The model of a deployment that is built on keepalived. A scenario's steps about the daemon act on
 * keepalived, and an operator does a switchover by hand.
 */
interface OnKeepalived extends Scheme {
  Routers routers();

  @Override
  default boolean leads(SchemeHost host) {
    return routers().isMaster(host);
  }

  @Override
  default void daemonEnds(SchemeHost host) {
    routers().end(host);
  }

  @Override
  default void daemonStarts(SchemeHost host) {
    routers().of(host).start();
  }

  @Override
  default void daemonFreezes(SchemeHost host) {
    routers().freeze(host);
  }

  @Override
  default void daemonWakes(SchemeHost host) {
    routers().wake(host);
  }

  @Override
  default void switchover(SchemeHost to) {
    Operator.switchover(to);
  }
}
