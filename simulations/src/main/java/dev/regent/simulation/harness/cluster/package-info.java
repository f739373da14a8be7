/**
 * Writes a cluster's configuration and supervises its daemons on this machine. Start at {@link
 * dev.regent.simulation.harness.cluster.LocalCluster}.
 */
@NullMarked
package dev.regent.simulation.harness.cluster;

import org.jspecify.annotations.NullMarked;
