/** The values that describe a witness that keeps WAL (N1 to N11). */
@NullMarked
package dev.regent.protocol.witness;

import org.jspecify.annotations.NullMarked;
