/** The events of the ledger. Each is committed by a majority before it takes effect. */
@NullMarked
package dev.regent.protocol.event;

import org.jspecify.annotations.NullMarked;
