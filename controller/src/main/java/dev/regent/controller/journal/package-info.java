/**
 * Stores a voter's promises and entries in the JDBC journal, and reads them back as the history.
 */
@NullMarked
package dev.regent.controller.journal;

import org.jspecify.annotations.NullMarked;
