/**
 * Faults that need real hosts, such as a link that goes down or a full disk. Like the faults of
 * {@code regent demo --drill}, they are injected one at a time and judged by what clients saw.
 */
@NullMarked
package dev.regent.simulation.lab.fault;

import org.jspecify.annotations.NullMarked;
