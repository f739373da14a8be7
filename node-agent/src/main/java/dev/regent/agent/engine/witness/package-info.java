/** The WAL store of a witness: its rules, its files and its protocol. */
@NullMarked
package dev.regent.agent.engine.witness;

import org.jspecify.annotations.NullMarked;
