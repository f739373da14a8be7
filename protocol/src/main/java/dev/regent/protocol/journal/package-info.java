/** The records that a voter keeps on disk. See layer 1 in docs/internals/safety.md. */
@NullMarked
package dev.regent.protocol.journal;

import org.jspecify.annotations.NullMarked;
