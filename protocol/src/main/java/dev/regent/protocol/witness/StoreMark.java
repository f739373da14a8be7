package dev.regent.protocol.witness;

import dev.regent.protocol.WalPosition;

/** A WAL store, and a position up to which it has flushed. */
public record StoreMark(StoreId id, WalPosition flushed) {}
