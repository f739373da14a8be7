/**
 * Sets up the systems under test on the same hosts: Regent, Patroni with etcd, and
 * pg_auto_failover. {@code PatroniFiles} and {@code AutoFailoverFiles} hold their configuration.
 */
@NullMarked
package dev.regent.simulation.bench.contender;

import org.jspecify.annotations.NullMarked;
