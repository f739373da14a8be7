package dev.regent.controller.http.history;

import dev.regent.protocol.Revision;
import java.util.List;
import java.util.Optional;

/**
 * A few consecutive ledger entries, newest first.
 *
 * @param next the entry before the oldest one on this page; empty after the first entry of all
 * @param isMissing whether this node lacks {@code next}, because it was down or not yet a member
 *     when that entry was accepted; another node may have it
 */
public record HistoryPage(List<EntrySummary> entries, Optional<Revision> next, boolean isMissing) {}
