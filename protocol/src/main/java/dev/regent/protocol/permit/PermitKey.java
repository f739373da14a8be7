package dev.regent.protocol.permit;

/**
 * The secret that authenticates the datagrams of one permit (G3).
 *
 * @param id names the key in a datagram, and is not secret
 */
public record PermitKey(long id, long high, long low) {
  @Override
  public String toString() {
    return "key " + Long.toHexString(id);
  }
}
