/** The service that runs a witness's WAL store while the ledger asks for it. */
@NullMarked
package dev.regent.agent.service.walstore;

import org.jspecify.annotations.NullMarked;
