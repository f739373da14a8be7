package dev.regent.agent.engine.postgres.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.witness.store.Contents;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.witness.StoreId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Derives the encryption keys of the witness's WAL store from the password of Regent's superuser.
 * Only data nodes have that password, and a password rotation replaces it.
 */
final class StoreKeys {
  private static final int ITERATIONS = 20_000;
  private static final int KEY_BITS = 256;
  private final ServerContext server;
  private final Map<String, SecretKey> derived = new HashMap<>();
  private String salt = "";

  StoreKeys(ServerContext server) {
    this.server = server;
  }

  WalCipher current(StoreId store) throws IOException {
    return new WalCipher(master(server.settings().secrets().superuser()), store);
  }

  /** Derives the key and loads the ciphers' code in advance, if this node has a data directory. */
  void prepare() throws IOException {
    String password = server.settings().secrets().superuser();
    if (!isDerived(password)
        && ControlFile.systemIdOf(server.files(), server.layout().data()).isPresent()) {
      WalCipher cipher = current(new StoreId(0));
      cipher.decrypt(cipher.encrypt(WalPosition.NONE, ByteBuffer.allocate(1)));
    }
  }

  private synchronized boolean isDerived(String password) {
    return derived.containsKey(password);
  }

  /** Finds the key of a store, which may be from before or after a rotation. */
  Optional<WalCipher> find(Contents contents) throws IOException {
    for (String password : server.settings().passwords().toTry()) {
      WalCipher cipher = new WalCipher(master(password), contents.extent().id());
      if (cipher.history(contents).isPresent()) {
        return Optional.of(cipher);
      }
    }
    return Optional.empty();
  }

  private synchronized SecretKey master(String password) throws IOException {
    String wanted =
        "Regent witness WAL "
            + ControlFile.systemIdOf(server.files(), server.layout().data())
                .orElseThrow(() -> new IOException("pg_control cannot be read"));
    derived
        .keySet()
        .retainAll(wanted.equals(salt) ? server.settings().passwords().toTry() : List.of());
    salt = wanted;
    return derived.computeIfAbsent(password, this::derive);
  }

  private SecretKey derive(String password) {
    try {
      var spec = new PBEKeySpec(password.toCharArray(), salt.getBytes(UTF_8), ITERATIONS, KEY_BITS);
      return new SecretKeySpec(
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded(),
          "HmacSHA256");
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java platform has PBKDF2", impossible);
    }
  }
}
