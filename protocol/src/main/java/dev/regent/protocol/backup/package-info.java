/** What the ledger records about backups. Nothing here is secret or affects the choice of roles. */
@NullMarked
package dev.regent.protocol.backup;

import org.jspecify.annotations.NullMarked;
