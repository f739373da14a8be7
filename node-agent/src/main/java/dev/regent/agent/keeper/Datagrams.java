package dev.regent.agent.keeper;

import dev.regent.protocol.Round;
import dev.regent.protocol.permit.PermitKey;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs and checks the datagrams between a guard and a keeper (G3). A datagram has a byte for its
 * kind, the ID of its key, the {@link Round} that identifies one attempt to renew the lease, and
 * the HMAC-SHA256 of those three. This class is not thread-safe.
 */
final class Datagrams {
  static final int BYTES = 1 + Long.BYTES + Long.BYTES + 32;

  private static final String ALGORITHM = "HmacSHA256";

  private final Mac mac;

  /** The kind of a datagram. */
  enum Kind {
    REQUEST,
    ACK
  }

  Datagrams() {
    try {
      this.mac = Mac.getInstance(ALGORITHM);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java platform has " + ALGORITHM, impossible);
    }
  }

  byte[] signed(Kind kind, PermitKey key, Round round) {
    byte code =
        switch (kind) {
          case REQUEST -> 1;
          case ACK -> 2;
        };
    ByteBuffer datagram =
        ByteBuffer.allocate(BYTES).put(code).putLong(key.id()).putLong(round.bootTimeNanos());
    byte[] secret =
        ByteBuffer.allocate(2 * Long.BYTES).putLong(key.high()).putLong(key.low()).array();
    try {
      mac.init(new SecretKeySpec(secret, ALGORITHM));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(ALGORITHM + " takes a key of any length", impossible);
    }
    mac.update(datagram.array(), 0, datagram.position());
    return datagram.put(mac.doFinal()).array();
  }

  /** Returns the round of a datagram, if it is of this kind and was signed with this key. */
  Optional<Round> verified(byte[] datagram, Kind kind, PermitKey key) {
    ByteBuffer fields = ByteBuffer.wrap(datagram);
    if (datagram.length != BYTES || fields.getLong(1) != key.id()) {
      return Optional.empty();
    }
    Round round = new Round(fields.getLong(1 + Long.BYTES));
    return MessageDigest.isEqual(datagram, signed(kind, key, round))
        ? Optional.of(round)
        : Optional.empty();
  }
}
