/**
 * The view of a running cluster from outside: its status, its processes and whether it is
 * redundant.
 */
@NullMarked
package dev.regent.simulation.harness.control;

import org.jspecify.annotations.NullMarked;
