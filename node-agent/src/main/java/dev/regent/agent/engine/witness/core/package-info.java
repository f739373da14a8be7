/** The rules of the witness's WAL store and of its users. This package does no I/O. */
@NullMarked
package dev.regent.agent.engine.witness.core;

import org.jspecify.annotations.NullMarked;
