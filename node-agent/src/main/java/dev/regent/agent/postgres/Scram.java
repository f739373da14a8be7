package dev.regent.agent.postgres;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * SCRAM-SHA-256 verifiers as PostgreSQL stores them, so that no password is in a statement.
 *
 * <p>Source: RFC 5802, RFC 7677; scram-common.c. RFC 4013 (SASLprep).
 */
final class Scram {
  private static final int ITERATIONS = 4096;
  private static final int SALT_BYTES = 16;
  private static final int KEY_BITS = 256;
  private static final Pattern VERIFIER =
      Pattern.compile("SCRAM-SHA-256\\$([0-9]{1,9}):([A-Za-z0-9+/=]+)\\$.*");

  /** RFC 3454, tables C.1.2 and B.1. */
  private static final Pattern SPACE = Pattern.compile("[\\p{Zs}\\x{200B}]");

  private static final Pattern INVISIBLE =
      Pattern.compile(
          "[\\xAD\\x{34F}\\x{1806}\\x{180B}-\\x{180D}\\x{200C}\\x{200D}\\x{2060}"
              + "\\x{FE00}-\\x{FE0F}\\x{FEFF}]");

  private Scram() {}

  static String verifier(String password) {
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    return verifier(password, salt, ITERATIONS);
  }

  /** Whether a verifier, or whatever PostgreSQL has in its place, is of this password. */
  static boolean isOf(String password, String verifier) {
    Matcher parts = VERIFIER.matcher(verifier);
    return parts.matches()
        && verifier(
                password,
                Base64.getDecoder().decode(parts.group(2)),
                Integer.parseInt(parts.group(1)))
            .equals(verifier);
  }

  private static String verifier(String password, byte[] salt, int iterations) {
    try {
      byte[] salted =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
              .generateSecret(
                  new PBEKeySpec(prepared(password).toCharArray(), salt, iterations, KEY_BITS))
              .getEncoded();
      byte[] stored = MessageDigest.getInstance("SHA-256").digest(hmac(salted, "Client Key"));
      return "SCRAM-SHA-256$%d:%s$%s:%s"
          .formatted(iterations, base64(salt), base64(stored), base64(hmac(salted, "Server Key")));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every JDK has SHA-256 and PBKDF2", missing);
    }
  }

  /** As every client changes it before it logs in. */
  private static String prepared(String password) {
    String mapped = INVISIBLE.matcher(SPACE.matcher(password).replaceAll(" ")).replaceAll("");
    return Normalizer.normalize(mapped, Normalizer.Form.NFKC);
  }

  private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
