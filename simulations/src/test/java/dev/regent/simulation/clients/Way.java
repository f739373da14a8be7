package dev.regent.simulation.clients;

import dev.regent.protocol.Endpoint;

/** A client's route to the primary. */
enum Way {
  /** The address that follows the primary. */
  VIP("10.0.12.10", 5432),
  /** HAProxy with the file written for Patroni. */
  PATRONI_HAPROXY("192.168.231.140", 5000),
  /** HAProxy with the file of our documentation. */
  HAPROXY("127.0.0.1", 5000),
  /** PgBouncer in front of that HAProxy. */
  PGBOUNCER("127.0.0.1", 6432),
  /** PgBouncer in front of the VIP. */
  PGBOUNCER_BY_VIP("127.0.0.1", 6433);

  private final Endpoint endpoint;

  Way(String host, int port) {
    this.endpoint = new Endpoint(host, port);
  }

  Endpoint endpoint() {
    return endpoint;
  }
}
