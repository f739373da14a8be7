/**
 * Reads, writes and judges scenario files. A scenario lists faults and the expected outcome, and
 * does not depend on what controls the cluster.
 */
@NullMarked
package dev.regent.simulation.scenario;

import org.jspecify.annotations.NullMarked;
