package dev.regent.agent.tool.setup;

import dev.regent.config.settings.NodeRole;
import dev.regent.protocol.KeyDigest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/**
 * A token that lets one machine join in a given role (J1). It contains the digest of the issuing
 * machine's public key. The joining machine checks that key in the TLS handshake, so it never sends
 * the secret to an impostor.
 *
 * @param secret 32 hexadecimal digits
 */
public record JoinToken(NodeRole role, KeyDigest issuer, String secret) {
  private static final int DIGEST_BYTES = 32;
  private static final int SECRET_BYTES = 16;

  /** Creates a token with a random secret. */
  static JoinToken make(NodeRole role, KeyDigest issuer, SecureRandom random) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return new JoinToken(role, issuer, HexFormat.of().formatHex(secret));
  }

  /** Parses a pasted token. Returns empty if the text is malformed or incomplete. */
  public static Optional<JoinToken> parse(String text) {
    String[] parts = text.strip().split("-", 2);
    if (parts.length != 2) {
      return Optional.empty();
    }
    try {
      NodeRole role = NodeRole.valueOf(parts[0].toUpperCase(Locale.ROOT));
      byte[] bytes = Base64.getUrlDecoder().decode(parts[1]);
      if (bytes.length != DIGEST_BYTES + SECRET_BYTES) {
        return Optional.empty();
      }
      String hex = HexFormat.of().formatHex(bytes);
      return Optional.of(
          new JoinToken(
              role,
              new KeyDigest(hex.substring(0, 2 * DIGEST_BYTES)),
              hex.substring(2 * DIGEST_BYTES)));
    } catch (IllegalArgumentException notOne) {
      return Optional.empty();
    }
  }

  /** Returns the token in the form that the operator copies and pastes. */
  public String text() {
    HexFormat hex = HexFormat.of();
    byte[] bytes =
        ByteBuffer.allocate(DIGEST_BYTES + SECRET_BYTES)
            .put(hex.parseHex(issuer.hex()))
            .put(hex.parseHex(secret))
            .array();
    return "%s-%s"
        .formatted(
            role.name().toLowerCase(Locale.ROOT),
            Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
  }

  /** Compares a secret with this token's in constant time. */
  boolean isMeantBy(String other) {
    return MessageDigest.isEqual(
        secret.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "JoinToken[%s of %s]".formatted(role, issuer);
  }
}
