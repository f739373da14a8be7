/** The witness's WAL store, its network protocol and its client. Nothing here can decrypt WAL. */
@NullMarked
package dev.regent.agent.engine.witness.store;

import org.jspecify.annotations.NullMarked;
