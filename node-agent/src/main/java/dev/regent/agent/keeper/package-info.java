/**
 * The keeper, which extends a voter's lease grant on a datagram from the holder's guard (G1 to G3).
 * It runs in a data node's guard and in a witness's daemon.
 */
@NullMarked
package dev.regent.agent.keeper;

import org.jspecify.annotations.NullMarked;
