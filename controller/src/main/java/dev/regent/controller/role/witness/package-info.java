/**
 * Decides when a witness's WAL counts, and what the data nodes do with it. This package is pure.
 */
@NullMarked
package dev.regent.controller.role.witness;

import org.jspecify.annotations.NullMarked;
