/** The replicated state of a database, as the ledger holds it at one revision. */
@NullMarked
package dev.regent.protocol.state;

import org.jspecify.annotations.NullMarked;
