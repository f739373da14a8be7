package dev.regent.protocol.witness;

/**
 * The random identity of a witness's WAL store. A store that is created again gets a new identity
 * (N6).
 */
public record StoreId(long value) {
  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
