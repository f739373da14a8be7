/** The exhaustive search of one voter with its keeper (V1, G1, G2). */
@NullMarked
package dev.regent.simulation.search.keeper;

import org.jspecify.annotations.NullMarked;
