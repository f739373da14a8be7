package dev.regent.agent.tool.setup;

import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.config.load.LoadResult;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;

/** What a new cluster begins with: nothing, or a database that was restored from a backup. */
public interface Origin {
  /** The passwords that Regent's roles have, or are to be created with. */
  RolePasswords passwords();

  /** Puts the database in place on the first machine, just before all machines start. */
  void install(LoadResult.Loaded settings) throws IOException;

  /** Returns the origin of a cluster that creates its own database. */
  static Origin empty() {
    RolePasswords passwords = newPasswords();
    return new Origin() {
      @Override
      public RolePasswords passwords() {
        return passwords;
      }

      @Override
      public void install(LoadResult.Loaded settings) {
        // The first primary runs initdb.
      }
    };
  }

  static RolePasswords newPasswords() {
    return new RolePasswords(password(), password(), password());
  }

  private static String password() {
    byte[] bytes = new byte[24];
    new SecureRandom().nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }
}
