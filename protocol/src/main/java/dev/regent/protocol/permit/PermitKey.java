package dev.regent.protocol.permit;

/**
 * The secret that authenticates the UDP datagrams of one {@link Permit} (G3).
 *
 * @param id names the key in a datagram, and is not secret
 */
public record PermitKey(long id, long high, long low) {
  @Override
  public String toString() {
    return "key " + Long.toHexString(id);
  }
}
