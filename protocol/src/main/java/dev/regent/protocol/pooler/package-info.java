/** What the ledger and the reports say about the managed PgBouncer processes. */
@NullMarked
package dev.regent.protocol.pooler;

import org.jspecify.annotations.NullMarked;
