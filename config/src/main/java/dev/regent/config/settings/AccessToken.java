package dev.regent.config.settings;

import dev.regent.protocol.Invariants;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node knows of an API token or a client certificate: enough to recognize it, but not enough
 * to use it.
 *
 * @param digest the SHA-256 of the token, or of the certificate's public key, in 64 hexadecimal
 *     digits
 */
public record AccessToken(AccessRole role, String digest, Optional<Instant> expires) {
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern FORM = Pattern.compile("(reader|operator|admin) +(\\S+)");

  public AccessToken {
    Invariants.require(DIGEST.matcher(digest).matches(), "a digest has 64 digits: " + digest);
  }

  /** Creates a token that never expires. */
  public AccessToken(AccessRole role, String digest) {
    this(role, digest, Optional.empty());
  }

  public boolean isValidAt(Instant now) {
    return expires.stream().allMatch(now::isBefore);
  }

  /** Returns the digest of a token that a client has presented. */
  public static String digest(String secret) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }

  /**
   * Reads what {@link #toString} writes.
   *
   * @throws Invariants.InvariantViolation for anything else
   */
  public static AccessToken parse(String text) {
    Matcher parts = FORM.matcher(text);
    Invariants.require(parts.matches(), "a token is a role and a digest, got: " + text);
    return new AccessToken(
        AccessRole.valueOf(parts.group(1).toUpperCase(Locale.ROOT)), parts.group(2));
  }

  /** Returns the form that the configuration uses. */
  @Override
  public String toString() {
    return role.name().toLowerCase(Locale.ROOT) + " " + digest;
  }
}
