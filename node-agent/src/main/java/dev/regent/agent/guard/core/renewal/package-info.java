/**
 * The state of the guard's own lease renewals: the keepers that it asks, their answers, and the
 * gaps between renewals (G4). This package is pure.
 */
@NullMarked
package dev.regent.agent.guard.core.renewal;

import org.jspecify.annotations.NullMarked;
