/** The ledger's record of an upgrade to a newer major version of PostgreSQL. */
@NullMarked
package dev.regent.protocol.upgrade;

import org.jspecify.annotations.NullMarked;
