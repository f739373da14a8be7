/**
 * Reads the ledger's history for HTTP clients, in memory that grows neither with the length of the
 * history nor with the number of clients. Start at {@link
 * dev.regent.controller.http.history.HistoryService}.
 */
@NullMarked
package dev.regent.controller.http.history;

import org.jspecify.annotations.NullMarked;
