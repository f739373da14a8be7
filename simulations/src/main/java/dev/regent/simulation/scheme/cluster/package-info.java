/**
 * The simulated machines, servers, network and clients on which the models of other deployments
 * run.
 */
@NullMarked
package dev.regent.simulation.scheme.cluster;

import org.jspecify.annotations.NullMarked;
