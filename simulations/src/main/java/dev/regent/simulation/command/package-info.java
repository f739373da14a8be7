/** The command {@code regent simulate}. */
@NullMarked
package dev.regent.simulation.command;

import org.jspecify.annotations.NullMarked;
