package dev.regent.agent.linux.address;

import java.nio.ByteBuffer;

/** The checksum of IP, TCP and ICMP (RFC 1071). */
final class InternetChecksum {
  private InternetChecksum() {}

  /** Covers an even number of bytes, and the sum of a pseudo-header's other fields. */
  static short of(ByteBuffer bytes, int from, int to, int otherFields) {
    int sum = otherFields;
    for (int at = from; at < to; at += 2) {
      sum += Short.toUnsignedInt(bytes.getShort(at));
    }
    sum = (sum & 0xffff) + (sum >>> 16);
    return (short) ~(sum + (sum >>> 16));
  }
}
