/** The ledger's entries as the history routes show them. */
@NullMarked
package dev.regent.controller.http.view.history;

import org.jspecify.annotations.NullMarked;
