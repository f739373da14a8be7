/**
 * Decides when a witness that keeps WAL may confirm commits, and when the data nodes send WAL to it
 * or fetch WAL from it. This package is pure.
 */
@NullMarked
package dev.regent.controller.role.witness;

import org.jspecify.annotations.NullMarked;
