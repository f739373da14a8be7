/**
 * The messages between nodes. They are immutable values, and are addressed by node name and never
 * by actor reference.
 */
@NullMarked
package dev.regent.protocol.message;

import org.jspecify.annotations.NullMarked;
