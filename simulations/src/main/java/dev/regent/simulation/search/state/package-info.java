/** Compact storage for the states of a search. Nothing here knows about Regent. */
@NullMarked
package dev.regent.simulation.search.state;

import org.jspecify.annotations.NullMarked;
