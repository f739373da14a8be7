/** A point-in-time restore as the ledger records it: its target, its stage and its result. */
@NullMarked
package dev.regent.protocol.restore;

import org.jspecify.annotations.NullMarked;
