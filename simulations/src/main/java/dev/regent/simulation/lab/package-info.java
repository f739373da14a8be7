/**
 * The command {@code regent lab}, which runs scenarios and faults on hosts in network namespaces.
 * See docs/lab.md.
 *
 * <p>The hosts themselves are in {@code harness.hosts}.
 */
@NullMarked
package dev.regent.simulation.lab;

import org.jspecify.annotations.NullMarked;
