package dev.regent.simulation.scheme.patroni;

/**
 * The settings of {@code patroni.yml} and {@code haproxy.cfg}. Times are in nanoseconds.
 *
 * @param ttl the TTL of the leader key
 * @param loopWait the time between two cycles of a daemon
 * @param retryTimeout how long a daemon tries to reach etcd before a primary demotes itself
 * @param maximumLagRows {@code maximum_lag_on_failover}, in rows
 * @param watches whether a daemon runs a cycle at once when the leader key disappears
 * @param watchdogTimeout the time after which an unfed watchdog resets the machine, or 0 for none
 * @param proxy the settings of HAProxy's health checks
 */
public record PatroniSettings(
    long ttl,
    long loopWait,
    long retryTimeout,
    int maximumLagRows,
    boolean watches,
    long watchdogTimeout,
    Proxy proxy) {

  /** HAProxy's check settings, as in {@code default-server inter 3s fall 3 rise 2}. */
  public record Proxy(long inter, int fall, int rise) {}
}
