/** The faults of the drills. Each one knows how to inject itself and how to undo that. */
@NullMarked
package dev.regent.simulation.drill.fault;

import org.jspecify.annotations.NullMarked;
