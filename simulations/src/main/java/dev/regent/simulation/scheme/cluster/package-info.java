/**
 * The simulated machines, servers, network and clients on which the models of deployments without
 * Regent run, such as those with Patroni or keepalived.
 */
@NullMarked
package dev.regent.simulation.scheme.cluster;

import org.jspecify.annotations.NullMarked;
