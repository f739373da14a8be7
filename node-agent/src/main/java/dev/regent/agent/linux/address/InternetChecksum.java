package dev.regent.agent.linux.address;

import java.nio.ByteBuffer;

/** The checksum of IP, TCP and ICMP (RFC 1071). */
final class InternetChecksum {
  private InternetChecksum() {}

  /**
   * Returns the checksum of a range with an even number of bytes.
   *
   * @param otherFields the sum of the pseudo-header's fields that are not in the range
   */
  static short of(ByteBuffer bytes, int from, int to, int otherFields) {
    int sum = otherFields;
    for (int at = from; at < to; at += 2) {
      sum += Short.toUnsignedInt(bytes.getShort(at));
    }
    sum = (sum & 0xffff) + (sum >>> 16);
    return (short) ~(sum + (sum >>> 16));
  }
}
