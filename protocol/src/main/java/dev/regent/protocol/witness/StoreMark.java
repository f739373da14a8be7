package dev.regent.protocol.witness;

import dev.regent.protocol.WalPosition;

/** A witness's WAL store, and a position up to which it has flushed. */
public record StoreMark(StoreId id, WalPosition flushed) {}
