package dev.regent.protocol;

import java.util.regex.Pattern;

/**
 * Identifies a public key by the SHA-256 digest of its X.509 encoding (SubjectPublicKeyInfo). The
 * digest stays the same when a new certificate is issued for the key.
 *
 * @param hex 64 lowercase hexadecimal digits
 */
public record KeyDigest(String hex) {
  private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

  public KeyDigest {
    Invariants.require(FORM.matcher(hex).matches(), "a key's digest has 64 digits, got: " + hex);
  }

  @Override
  public String toString() {
    return hex;
  }
}
